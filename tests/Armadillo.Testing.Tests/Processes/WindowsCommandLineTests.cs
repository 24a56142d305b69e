using System.Diagnostics;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Tests.Processes;

public sealed class WindowsCommandLineTests
{
    [Theory]
    [InlineData("plain", "plain")]
    [InlineData("", "\"\"")]
    [InlineData(@"C:\data\", @"C:\data\")]
    [InlineData(@"C:\my data\", @"""C:\my data\\""")]
    [InlineData("a\"b", @"""a\""b""")]
    [InlineData(@"a\""b", @"""a\\\""b""")]
    [InlineData("%PATH%&", "%PATH%&")]
    public void An_argument_of_an_executable_is_quoted_for_the_C_runtime(string argument, string expected) =>
        Assert.Equal($@"""C:\server.exe"" {expected}", WindowsCommandLine.Create(@"C:\server.exe", [argument]).ToString());

    /// <summary>On Linux, .NET splits such a text by the rules of Windows.</summary>
    [Fact]
    public async Task The_parser_of_dotnet_gets_the_arguments_back()
    {
        string[] arguments = ["", " ", "\"", "\\", "\\\"", "a\\\\ b\\\\", "\"\"", "tab\there", "größe"];
        var line = WindowsCommandLine.Create("printf", ["%s|", .. arguments]);

        using var process = Process.Start(new ProcessStartInfo(line.Executable, line.Arguments) { RedirectStandardOutput = true })!;
        var output = await process.StandardOutput.ReadToEndAsync();

        Assert.Equal([.. arguments, ""], output.Split('|'));
    }

    [Theory]
    [InlineData("--port", "--port")]
    [InlineData("", "\"\"")]
    [InlineData("a=b", "\"a=b\"")]
    [InlineData("a&b|c^d!e!", "\"a&b|c^d!e!\"")]
    [InlineData("\"&calc&\"", "\"\"\"&calc&\"\"\"")]
    [InlineData("%PATH%", "\"%ARMADILLO_PERCENT%PATH%ARMADILLO_PERCENT%\"")]
    public void An_argument_of_a_batch_file_stays_text(string argument, string expected)
    {
        var line = WindowsCommandLine.Create(@"C:\npm.CMD", [argument]);

        Assert.EndsWith("cmd.exe", line.Executable, StringComparison.Ordinal);
        Assert.Equal($@"/d /e:on /v:off /s /c """"C:\npm.CMD"" {expected}""", line.Arguments);
        Assert.Equal([new("ARMADILLO_PERCENT", "%")], line.Variables);
    }

    [Theory]
    [InlineData("run.bat", "secret\nline", "argument 2 of 'run.bat' contains a line break")]
    [InlineData("run.cmd", "secret\r", "argument 2 of 'run.cmd' contains a line break")]
    [InlineData("run.exe", "secret\0", "argument 2 of 'run.exe' contains a null character")]
    public void What_cannot_be_passed_is_refused(string program, string argument, string expected)
    {
        var error = Assert.Throws<FormatException>(() => WindowsCommandLine.Create(program, ["first", argument]));

        Assert.StartsWith(expected, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_line_that_is_too_long_for_cmd_is_refused() =>
        Assert.Throws<FormatException>(() => WindowsCommandLine.Create("run.cmd", [new string('a', 8191)]));
}
