using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;

namespace Armadillo.Benchmarks;

/// <summary>
/// Time of <c>dotnet test</c> for ten common shapes of a suite, against the same tests with Testcontainers and Respawn, and against the
/// limit. Needs the engine of scripts/container-engine.sh, and the root of the repository as working directory. Two shapes are
/// repeated on the MySQL in MYSQL_SERVER_DIRECTORY, without Testcontainers, if that variable is set.
/// </summary>
internal sealed class SuiteShapes(string limitServer, string? limitMySql)
{
    public const string Usage = "suite-shapes [--no-build] [--rounds=N] [SHAPE...]   a part of suite-shapes";

    private const string Tests = "Tests";
    private const string MySqlTests = "MySqlTests";
    private const string NoBuild = "--no-build";
    private const string Rounds = "--rounds=";
    private const string Waiting = "WaitingTests";

    private static readonly string? _mySqlDirectory = Environment.GetEnvironmentVariable("MYSQL_SERVER_DIRECTORY");
    private static readonly string[] _mySqlShapes = _mySqlDirectory is null ? [] : ["MySqlOneTest", "MySqlManyTests"];
    private static readonly string[] _shapes =
    [
        "OneTest", "ManyQueries", "ManyTests", "OneApplication", "ManyClasses", "ServerPerClass", "SeededTables", "SharedData",
        "FactoryPerTest", Waiting, .. _mySqlShapes,
    ];

    public static Task RunAsync() => RunAsync([]);

    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = 3;
        foreach (var argument in arguments.Except([NoBuild, .. _shapes]))
        {
            if (!argument.StartsWith(Rounds, StringComparison.Ordinal)
                || !int.TryParse(argument[Rounds.Length..], CultureInfo.InvariantCulture, out rounds) || rounds < 1)
            {
                await Console.Error.WriteLineAsync($"usage: {Usage}; the shapes are {string.Join(", ", _shapes)}");
                return 64;
            }
        }

        await using var postgres = new PostgresFixture();
        await postgres.StartAsync();
        var shapes = (arguments.Intersect(_shapes).Any() ? _shapes.Intersect(arguments) : _shapes).ToList();
        await using var mySql = shapes.Intersect(_mySqlShapes).Any() ? new MySqlServer() : null;
        await (mySql?.StartAsync() ?? Task.CompletedTask);
        var benchmark = new SuiteShapes(postgres.Server.SuperuserConnectionString, mySql?.ConnectionString);
        if (!arguments.Contains(NoBuild))
        {
            await benchmark.BuildAsync();
        }

        foreach (var shape in shapes)
        {
            await benchmark.MeasureAsync(shape, rounds);
        }

        return 0;
    }

    private static string GetProject(string shape) => _mySqlShapes.Contains(shape) ? MySqlTests : Tests;

    private static string[] GetSides(string project) =>
        project == MySqlTests ? ["Armadillo", "Limit"] : ["Armadillo", "Testcontainers", "Limit"];

    private async Task MeasureAsync(string shape, int rounds)
    {
        // Creates, migrates and seeds the databases of the limit.
        await TestAsync("Limit", shape);
        var sides = GetSides(GetProject(shape));
        var series = sides.ToDictionary(side => side, side => new Series($"{shape}, {side}"));

        // Alternately, so that other work on the machine slows all sides.
        for (var round = 0; round < rounds; round++)
        {
            foreach (var side in sides)
            {
                series[side].Add(await TestAsync(side, shape));
            }
        }

        Series.Print([.. sides.Select(side => series[side])]);
    }

    /// <summary>Builds each side. The library gets the precompiled assemblies that its packages carry.</summary>
    private async Task BuildAsync()
    {
        var packages = Directory.CreateTempSubdirectory("packages-");
        await RunDotnetAsync("msbuild", "scripts/Pack.proj", $"-p:PackageDirectory={packages.FullName}");
        packages.Delete(recursive: true);
        foreach (var project in _shapes.Select(GetProject).Distinct())
        {
            await BuildAsync(project);
        }
    }

    private async Task BuildAsync(string project)
    {
        foreach (var side in GetSides(project))
        {
            await RunDotnetAsync("build", $"benchmarks/Suites/{project}", "-c", "Release", $"-p:Side={side}");
        }

        foreach (var assembly in Directory.GetFiles($"benchmarks/Suites/{project}/bin/Armadillo", "Armadillo.*.dll"))
        {
            var name = Path.GetFileNameWithoutExtension(assembly);
            var precompiled = $"src/{name}/obj/Release/net11.0/ready-to-run/{name}.dll";
            if (File.Exists(precompiled))
            {
                File.Copy(precompiled, assembly, overwrite: true);
            }
        }
    }

    private Task<TimeSpan> TestAsync(string side, string shape)
    {
        string[] settings = shape == Waiting ? ["--", "xUnit.MaxParallelThreads=8"] : [];
        var project = GetProject(shape);
        return RunDotnetAsync(["test", $"benchmarks/Suites/{project}/bin/{side}/{project}.dll", "--filter", shape, .. settings]);
    }

    private async Task<TimeSpan> RunDotnetAsync(params string[] arguments)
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
                ["LIMIT_SERVER"] = limitServer,
                ["LIMIT_MYSQL"] = limitMySql,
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

    private sealed class MySqlServer : MariaDbFixture
    {
        protected override MariaDbSpec Configure(MariaDbSpec spec) => spec with { Executable = $"{_mySqlDirectory}/mysqld" };
    }
}
