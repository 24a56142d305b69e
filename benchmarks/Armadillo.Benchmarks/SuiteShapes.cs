using System.Diagnostics;

namespace Armadillo.Benchmarks;

/// <summary>
/// Time of <c>dotnet test</c> for three common shapes of a suite, against the same tests with Testcontainers and Respawn. Needs the engine
/// of scripts/container-engine.sh, and the root of the repository as working directory.
/// </summary>
internal static class SuiteShapes
{
    private const int Rounds = 3;
    private const string Project = "benchmarks/Suites/Tests";

    public static async Task RunAsync()
    {
        foreach (var side in new[] { "Armadillo", "Testcontainers" })
        {
            await RunDotnetAsync("build", Project, "-c", "Release", $"-p:Side={side}");
        }

        foreach (var shape in new[] { "FactoryPerTest", "ServerPerClass", "OneFactory" })
        {
            var (ours, theirs) = (new Series(shape), new Series("the same with Testcontainers and Respawn"));

            // Alternately, so that other work on the machine slows both sides.
            for (var round = 0; round < Rounds; round++)
            {
                ours.Add(await RunDotnetAsync("test", $"{Project}/bin/Armadillo/Tests.dll", "--filter", shape));
                theirs.Add(await RunDotnetAsync("test", $"{Project}/bin/Testcontainers/Tests.dll", "--filter", shape));
            }

            Series.Print(ours, theirs);
        }
    }

    private static async Task<TimeSpan> RunDotnetAsync(params string[] arguments)
    {
        var begin = Stopwatch.GetTimestamp();
        using var process = Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardOutput = true,

            // The private engine has no image of the reaper, and publishes ports on the loopback address.
            Environment =
            {
                ["DOCKER_API_VERSION"] = "1.41",
                ["TESTCONTAINERS_RYUK_DISABLED"] = "true",
                ["TESTCONTAINERS_HOST_OVERRIDE"] = "127.0.0.1",
            },
        })!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"dotnet {string.Join(' ', arguments)} failed. {output}");
        }

        return Stopwatch.GetElapsedTime(begin);
    }
}
