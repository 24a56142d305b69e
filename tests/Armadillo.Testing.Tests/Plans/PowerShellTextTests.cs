using Armadillo.Testing.Plans;

namespace Armadillo.Testing.Tests.Plans;

public sealed class PowerShellTextTests
{
    [Fact]
    public void Words_that_PowerShell_would_change_are_quoted() => Assert.Equal(
        @"& 'C:\O''Neil\java.exe' --port 80 C:\data '-Dlog.level=1' '$HOME' 'a,b' '' '--'",
        PowerShellText.Call(@"C:\O'Neil\java.exe", ["--port", "80", @"C:\data", "-Dlog.level=1", "$HOME", "a,b", "", "--"]));

    [Fact]
    public void A_variable_may_have_parentheses_in_its_name() =>
        Assert.Equal("${env:ProgramFiles(x86)} = 'a b'", PowerShellText.SetVariable("ProgramFiles(x86)", "a b"));
}
