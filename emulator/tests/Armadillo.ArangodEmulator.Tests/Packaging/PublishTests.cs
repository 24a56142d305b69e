using System.Diagnostics;
using System.IO.Compression;
using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Packaging;

/// <summary>A project that uses the emulator finds it beside what it publishes, ready to run.</summary>
[Slow]
public sealed class PublishTests : IDisposable
{
    private static readonly string _emulator = EmulatorBuild.Metadata("Repository");

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Publishing_a_project_with_the_package_takes_the_emulator_along()
    {
        await DotnetAsync("pack", Path.Combine(_emulator, "src", "Armadillo.ArangodEmulator"), "--no-build", "-o", _scratch.At("feed"));
        ZipFile.ExtractToDirectory(Directory.GetFiles(_scratch.At("feed"), "*.nupkg").Single(), _scratch.At("package"));
        var targets = _scratch.At("package/buildTransitive/Armadillo.ArangodEmulator.targets");
        Directory.CreateDirectory(_scratch.At("project"));
        _scratch.Write("project/Program.cs", "return 0;");
        _scratch.Write(
            "project/Consumer.csproj",
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
              </PropertyGroup>
              <Import Project="{targets}" />
            </Project>
            """);
        await DotnetAsync("publish", _scratch.At("project"), "-o", _scratch.At("published"));

        var directory = _scratch.At("published/arangod-emulator");
        Assert.Contains("Armadillo.ArangodEmulator", await RunAsync("dotnet", Path.Combine(directory, "arangod-emulator.dll"), "--version"), StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(directory, "js/server/initialize.js")));
        var native = Directory.GetFiles(directory, "arangod-emulator", SearchOption.AllDirectories);
        Assert.Equal(EmulatorBuild.Native is null ? 0 : 1, native.Length);
        foreach (var program in native)
        {
            // Where the library looks for it.
            Assert.Equal(directory, Path.GetDirectoryName(Path.GetDirectoryName(program)));
            Assert.True(File.Exists(Path.Combine(Path.GetDirectoryName(program)!, "js/server/initialize.js")));
            Assert.Contains("Armadillo.ArangodEmulator", await RunAsync(program, "--version"), StringComparison.Ordinal);
        }
    }

    private static Task<string> DotnetAsync(string command, string project, params string[] more) =>
        RunAsync("dotnet", [command, project, "-c", EmulatorBuild.Metadata("Configuration"), "--nologo", "-v", "quiet", .. more]);

    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        // A build server that lives on would hold the output open, and the wait for its end with it.
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            Environment = { ["MSBUILDDISABLENODEREUSE"] = "1", ["UseSharedCompilation"] = "false" },
        };
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, $"{program} {string.Join(' ', arguments)} ended with {process.ExitCode}:\n{output}");
        return output;
    }
}
