using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Tests.Processes;

public sealed class WindowsExecutableTests
{
    [Theory]
    [InlineData("npm", null, "npm.com npm.exe npm.bat npm.cmd")]
    [InlineData("npm", ".CMD;.JS;;.EXE", "npm.cmd npm.exe")]
    [InlineData("npm.CMD", ".EXE", "npm.CMD")]
    [InlineData("Shop.Api", ".EXE", "Shop.Api.exe Shop.Api")]
    public void A_command_stands_for_the_files_that_PATHEXT_names(string command, string? pathExtensions, string expected) =>
        Assert.Equal(expected.Split(' '), WindowsExecutable.GetFileNames(command, pathExtensions));
}
