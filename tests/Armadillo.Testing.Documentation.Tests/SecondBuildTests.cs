using System.Diagnostics;

namespace Armadillo.Testing.Documentation.Tests;

/// <summary>Builds a small project with the settings that the README's first command uses.</summary>
[Slow]
public sealed class SecondBuildTests : IDisposable
{
    private const string AsInFullRun = "-p:RunAnalyzersDuringBuild=true";
    private readonly string _directory = Directory.CreateTempSubdirectory("armadillo-build-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_second_build_compiles_nothing_and_the_full_run_still_analyzes_the_code()
    {
        await WriteAsync("Directory.Build.props", $"""<Project><Import Project="{Page.Repository}/build.props" /></Project>""");
        await WriteAsync("Tour.csproj", """<Project Sdk="Microsoft.NET.Sdk" />""");
        await WriteAsync("Tour.cs", "internal static class Tour { internal static void Run() => throw new System.Exception(); }");
        var assembly = Path.Combine(_directory, "obj/Debug/net11.0/Tour.dll");

        var first = await BuildAsync("--source", _directory);
        Assert.True(File.Exists(assembly), first);
        var compiled = File.GetLastWriteTimeUtc(assembly);

        Assert.DoesNotContain("error", await BuildAsync("--no-restore"), StringComparison.Ordinal);
        Assert.Equal(compiled, File.GetLastWriteTimeUtc(assembly));
        Assert.Contains("error CA2201", await BuildAsync("--no-restore", AsInFullRun), StringComparison.Ordinal);
    }

    private Task WriteAsync(string file, string text) => File.WriteAllTextAsync(Path.Combine(_directory, file), text);

    private async Task<string> BuildAsync(params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", ["build", "-c", "Debug", "--disable-build-servers", "-p:NuGetAudit=false", .. arguments])
        {
            WorkingDirectory = _directory,
            RedirectStandardOutput = true,
        };
        start.Environment.Remove("RunAnalyzersDuringBuild");
        using var build = Process.Start(start)!;
        var output = await build.StandardOutput.ReadToEndAsync();
        await build.WaitForExitAsync();
        return output;
    }
}
