using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Tests.Processes;

public sealed class WindowsExitCodesTests
{
    [Theory]
    [InlineData(-1073741819, "exit code 0xC0000005", "access violation: invalid memory access")]
    [InlineData(-532462766, "exit code 0xE0434352", "unhandled .NET exception")]
    [InlineData(9009, "exit code 9009", "a command was not found, or it is only a shortcut to the Microsoft Store")]
    [InlineData(-1, "exit code -1", null)]
    [InlineData(3, "exit code 3", null)]
    public void An_exit_code_has_its_usual_form_and_its_meaning(int code, string text, string? meaning)
    {
        var exit = new ProcessExit(code, null, CoreDumped: false, default);

        Assert.Equal((text, meaning), (exit.ToString(), CrashHints.Explain(exit, [], isInUnlimitedContainer: false)));
    }

    [Theory]
    [InlineData(-1073741510, false, true)]
    [InlineData(130, false, true)]
    [InlineData(1, false, false)]
    [InlineData(255, true, true)]
    [InlineData(-1073741819, true, false)]
    public void A_failure_during_the_shutdown_is_no_result_of_the_interrupt(int code, bool isBatchFile, bool expected) =>
        Assert.Equal(expected, WindowsExitCodes.IsResultOfInterrupt(code, isBatchFile));
}
