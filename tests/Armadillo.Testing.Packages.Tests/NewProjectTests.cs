using System.Text.RegularExpressions;
using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Packages.Tests;

/// <summary>Creates projects from the installed template, and runs their tests on the packages.</summary>
[Collection(nameof(Installation))]
public sealed class NewProjectTests(Installation installation)
{
    private const string Chaos = "Armadillo.Testing.Chaos";
    private const string Containers = "Armadillo.Testing.Containers";
    private const string Testcontainers = "Armadillo.Testing.Testcontainers";

    private static readonly string[] _templateServers = ["arangodb", "postgres", "redis", "program"];
    private static readonly string[] _kitsBeyondTemplate =
        ["Armadillo.Testing.MariaDb", "Armadillo.Testing.MongoDb", "Armadillo.Testing.RabbitMq"];

    private static readonly string[] _packagesOfTemplate =
    [
        "Armadillo.Testing", "Armadillo.ArangodEmulator",
        "Armadillo.Testing.ArangoDb", "Armadillo.Testing.Postgres", "Armadillo.Testing.Redis",
    ];

    private static readonly Dictionary<string, string> _adapters = new()
    {
        ["xunit"] = "Armadillo.Testing.Xunit",
        ["xunit3"] = "Armadillo.Testing.XunitV3",
        ["nunit"] = "Armadillo.Testing.NUnit",
        ["mstest"] = "Armadillo.Testing.MSTest",
        ["tunit"] = "Armadillo.Testing.TUnit",
    };

    public static TheoryData<string> Frameworks => [.. _adapters.Keys];

    [Fact]
    public void Every_package_is_used_by_a_test()
    {
        string[] used =
        [
            Installation.ToolPackage, Installation.TemplatePackage, Chaos, Containers, Testcontainers, FailurePointPackageTests.Package,
            .. _packagesOfTemplate, .. _kitsBeyondTemplate, .. _adapters.Values,
        ];

        Assert.Equal(used.Order(StringComparer.Ordinal), installation.PackageIds.Order(StringComparer.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Frameworks))]
    [Needs("postgres", "redis-server", "python3")]
    public async Task The_tests_of_the_template_pass_for_every_server(string framework)
    {
        var project = await installation.CreateProjectAsync(
            $"With_{framework}", ["--framework", framework, .. _templateServers.SelectMany(server => new[] { "--server", server })]);

        var output = await project.CheckAsync("dotnet", framework == "tunit" ? "run" : "test");

        // ArangoDB has a second test, with a failure point.
        AssertPassed(_templateServers.Length + 1, output);
        var restored = await File.ReadAllTextAsync(Path.Combine(project.Directory, "obj", "project.assets.json"));
        Assert.All(
            _packagesOfTemplate.Append(_adapters[framework]),
            package => Assert.Contains($"\"{package}/{installation.Version}\"", restored, StringComparison.Ordinal));
        if (framework == "xunit")
        {
            await AssertFailurePointTestIsSkippedOnReleaseBuildAsync(project);
        }
    }

    [Fact]
    public async Task The_first_example_of_the_README_passes_when_it_is_pasted_into_a_new_project()
    {
        var project = await installation.CreateProjectAsync("Pasted");
        var readme = await File.ReadAllTextAsync(Path.Combine(Checkout.Root, "README.md"));
        var example = readme.Split("```csharp")[1].Split("```")[0];
        await File.WriteAllTextAsync(Path.Combine(project.Directory, "DiskTests.cs"), example);

        AssertPassed(1, await project.CheckAsync("dotnet", "test", "--filter", "DiskTests"));
    }

    [Fact]
    [Needs("mariadbd", "mongod", "rabbitmq-server")]
    public async Task The_other_kits_work_when_their_packages_are_added() =>
        AssertPassed(3, await RunUserTestsAsync("KitTests", _kitsBeyondTemplate));

    [Fact]
    public async Task Chaos_runs_work_when_their_package_is_added() => AssertPassed(1, await RunUserTestsAsync("ChaosTests", Chaos));

    [Fact]
    [Needs("container-engine")]
    public async Task Containers_work_when_their_package_is_added() =>
        AssertPassed(2, await RunUserTestsAsync("ContainerTests", Containers, Testcontainers));

    [Fact]
    [Needs("redis-server")]
    public async Task The_oldest_versions_of_dependencies_work()
    {
        string[] packages = ["xunit=2.4.2", "Microsoft.Extensions.Configuration.Json=8.0.0", "Polly.Core=8.2.0"];
        var project = await installation.CreateProjectAsync("Oldest", "--framework", "xunit", "--server", "redis");
        foreach (var package in packages.Select(package => package.Split('=')))
        {
            await project.CheckAsync("dotnet", "add", "package", package[0], "--version", package[1], "--no-restore");
        }

        AssertPassed(1, await project.CheckAsync("dotnet", "test"));
    }

    [Theory]
    [InlineData("net10.0", "Postgres", "Npgsql", "6.0.11", "ARMADILLO004: Armadillo.Testing.Postgres needs Npgsql 8.0 or later, and this")]
    [InlineData("net10.0", "MongoDb", "MongoDB.Driver", "2.30.0", "ARMADILLO005: Armadillo.Testing.MongoDb needs MongoDB.Driver 3.0")]
    [InlineData("net8.0", "Postgres", "Npgsql", "8.0.0", "supports: net10.0")]
    public async Task A_project_that_is_too_old_gets_a_build_error_that_says_what_is_needed(
        string framework, string kit, string driver, string version, string error)
    {
        var project = installation.CreateShell($"TooOld_{kit}_{framework}");
        await File.WriteAllTextAsync(
            Path.Combine(project.Directory, "Old.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>{framework}</TargetFramework><NuGetAudit>false</NuGetAudit></PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Armadillo.Testing.{kit}" Version="{installation.Version}" />
                <PackageReference Include="{driver}" Version="{version}" />
              </ItemGroup>
            </Project>
            """);

        var output = await project.CheckAsync("sh", "-c", "! dotnet build");

        Assert.Contains(error, output, StringComparison.Ordinal);
    }

    /// <summary>Both test platforms also succeed when they find no test.</summary>
    internal static void AssertPassed(int count, string output) =>
        Assert.True(Regex.IsMatch(output, $@"(Passed|succeeded): +{count}\b"), output);

    private static async Task AssertFailurePointTestIsSkippedOnReleaseBuildAsync(Shell project)
    {
        var output = await project.CheckAsync(
            "env", "ARMADILLO_ARANGODB__OPTIONS=emulator.failure-tests=false",
            "dotnet", "test", "--no-build", "--filter", "FailurePointTests", "--logger", "console;verbosity=detailed");

        Assert.Matches(@"Skipped: +1\b", output);
        Assert.Contains("a build without failure points", output, StringComparison.Ordinal);
    }

    private async Task<string> RunUserTestsAsync(string file, params string[] packages)
    {
        var project = await installation.CreateProjectAsync(file, "--server", "program");
        File.Delete(Path.Combine(project.Directory, "PageTests.cs"));
        File.Copy(Path.Combine(AppContext.BaseDirectory, "UserTests", $"{file}.cs"), Path.Combine(project.Directory, $"{file}.cs"));
        foreach (var package in packages)
        {
            await project.CheckAsync("dotnet", "add", "package", package, "--version", installation.Version, "--no-restore");
        }

        return await project.CheckAsync("dotnet", "test", "-p:WarningsAsErrors=CS0108");
    }
}
