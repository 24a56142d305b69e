using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Packages.Tests;

/// <summary>Runs the tests of projects that were created from the installed template, on the packages.</summary>
[Collection(nameof(Installation))]
public sealed class NewProjectTests(Installation installation, NewProjects projects) : IClassFixture<NewProjects>
{
    /// <summary>Turns the emulator's debug API off, which a release build of arangod lacks.</summary>
    private const string WithoutDebugApi = "ARMADILLO_ARANGODB__OPTIONS=emulator.failure-tests=false";

    private const string OneClassAtATime = "xUnit.ParallelizeTestCollections=false";

    private static readonly string[] _packagesOfTemplate =
    [
        "Armadillo.Testing", "Armadillo.ArangodEmulator", NewProjects.Containers,
        "Armadillo.Testing.Sweeps", "Armadillo.Testing.Migrations",
        "Armadillo.Testing.ArangoDb", "Armadillo.Testing.Postgres", "Armadillo.Testing.Redis",
    ];

    [Fact]
    public void Every_package_is_used_by_a_test()
    {
        string[] used =
        [
            Installation.ToolPackage, Installation.TemplatePackage, FailurePointPackageTests.Package,
            NewProjects.Chaos, NewProjects.Testcontainers, TutorialTests.WebPackage,
            .. _packagesOfTemplate, .. NewProjects.KitsBeyondTemplate, .. NewProjects.Adapters.Values,
        ];

        Assert.Equal(used.Order(StringComparer.Ordinal), installation.PackageIds.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("xunit")]
    [MatrixData("xunit3")]
    [MatrixData("nunit")]
    [MatrixData("mstest")]
    [MatrixData("tunit")]
    [Needs("postgres", "redis-server", "python3")]
    public async Task The_tests_of_the_template_pass_for_every_server_without_the_debug_API(string framework)
    {
        var command = framework == "tunit" ? "run" : "test";

        var output = await projects[$"With_{framework}"].CheckAsync("env", WithoutDebugApi, "dotnet", command, "--no-build");

        // ArangoDB has a second test, with a failure point, and the README's. The project for xUnit v2 also has OwnRegistrationTests.
        AssertPassed(NewProjects.TemplateServers.Count + (framework == "xunit" ? 4 : 2), output);
    }

    [Theory]
    [InlineData("With_xunit3")]
    [InlineData("With_nunit")]
    [InlineData("With_mstest")]
    public async Task The_first_test_of_the_README_passes_with_every_other_framework(string project) =>
        AssertPassed(1, await RunTestsAsync(project, "--filter", "ConflictTests"));

    [Fact]
    public async Task So_it_does_with_TUnit() => AssertPassed(1, await RunTUnitAsync("With_tunit", "ConflictTests"));

    [Fact]
    [MatrixOnly(nameof(The_first_test_of_the_README_passes_with_every_other_framework))]
    [Needs("redis-server")]
    public async Task A_test_of_the_template_passes_with_the_oldest_MSTest_and_TUnit()
    {
        AssertPassed(1, await RunTestsAsync("Oldest_mstest", "--filter", "SessionTests"));
        AssertPassed(1, await RunTUnitAsync("Oldest_tunit", "SessionTests"));
    }

    [Fact]
    public async Task A_project_of_the_template_accepts_any_local_pack()
    {
        var project = await File.ReadAllTextAsync(Path.Combine(projects["With_xunit"].Directory, "With_xunit.csproj"));

        Assert.Contains("""Include="Armadillo.Testing.Xunit" Version="0.1.*" """, project, StringComparison.Ordinal);
    }

    [Fact]
    public void The_settings_of_a_library_do_not_reach_its_output() => Assert.Empty(
        Directory.GetFiles(Path.Combine(projects["Fixtures"].Directory, "bin"), "armadillo.json", SearchOption.AllDirectories));

    [Fact]
    public async Task The_template_restores_the_packages_of_its_own_version()
    {
        foreach (var (framework, adapter) in NewProjects.Adapters)
        {
            var restored = await File.ReadAllTextAsync(Path.Combine(projects[$"With_{framework}"].Directory, "obj", "project.assets.json"));

            Assert.All(
                _packagesOfTemplate.Append(adapter),
                package => Assert.Contains($"\"{package}/{installation.Version}\"", restored, StringComparison.Ordinal));
        }
    }

    [Fact]
    [MatrixOnly(nameof(The_newest_NUnit_runs_the_README_and_has_an_instance_for_each_test_only_where_a_class_needs_that))]
    public async Task The_first_test_of_the_README_passes_on_the_newest_xUnit_without_the_debug_API() => AssertPassed(
        1,
        await projects["Readme_xunit3"].CheckAsync(
            "env", WithoutDebugApi, "dotnet", "test", "--no-build", "--filter-class", "ConflictTests"));

    /// <summary>The README has four tests, LifeCycleTests eleven, and BindingTests one.</summary>
    [Fact]
    [Needs("postgres")]
    public async Task The_newest_NUnit_runs_the_README_and_has_an_instance_for_each_test_only_where_a_class_needs_that() => AssertPassed(
        16, await RunTestsAsync("Readme_nunit", "--filter", "ConflictTests|CrashReportTests|ElectionTests|OrderTests|LifeCycle|Binding"));

    [Fact]
    public async Task A_run_that_is_redirected_to_a_file_keeps_the_few_lines_of_the_library()
    {
        // Other users may not be permitted to share the runner's position in the file.
        var redirection = Environment.IsPrivilegedProcess ? ">" : ">>";

        var output = await projects["With_xunit"].CheckAsync(
            "sh", "-c", $"dotnet test --no-build --filter FailurePointTests {redirection} run.log 2>&1; cat run.log");

        Assert.Matches(@"(?m)^\[.+\] the arangod emulator.* was ready after", output);
        Assert.True(output.TrimEnd().Split('\n').Length <= 14, output);
        AssertPassed(1, output);
    }

    [Fact]
    public async Task Without_a_server_and_an_engine_the_test_of_the_template_fails_and_names_both()
    {
        var settings = Path.Combine(installation.CreateShell("NoServer").Directory, "armadillo.json");
        await File.WriteAllTextAsync(settings, "{}");

        var (exitCode, output) = await projects["With_xunit"].RunAsync(
            "env", $"ARMADILLO_CONFIG={settings}", $"DOCKER_HOST=unix://{settings}.sock",
            "dotnet", "test", GetAssembly("With_xunit"), "--filter", "FailurePointTests");

        Assert.NotEqual(0, exitCode);
        Assert.Matches("Start Docker or Podman, or install ArangoDB.* ARMADILLO_ARANGOD to 'emulator'.* does not answer", output);
    }

    [Fact]
    [Needs("container-engine")]
    public async Task A_pull_shows_on_the_console()
    {
        // It does not listen, so the pull ends at once.
        using var registry = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        registry.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var image = $"{registry.LocalEndPoint}/arangodb:3.12";

        var (_, output) = await projects["With_xunit"].RunAsync(
            "env", $"ARMADILLO_ARANGOD=docker:{image}", "ARMADILLO_CONTAINERS__PULL=Missing",
            "dotnet", "test", GetAssembly("With_xunit"), "--filter", "FailurePointTests");

        Assert.Contains($"image {image}: pull", output.Split('\n'));
    }

    [Fact]
    public async Task A_project_whose_attribute_is_not_compiled_fails_to_build_unless_it_opts_out()
    {
        var project = await installation.CreateProjectAsync("WithoutAttribute", "--server", "program");
        var file = Path.Combine(project.Directory, "Assembly.cs");
        await File.WriteAllTextAsync(file, "#if NEVER\n[assembly: ArmadilloTestFramework]\n#endif");

        var output = await project.CheckAsync("sh", "-c", "! dotnet build -p:NuGetAudit=false");
        File.Delete(file);
        await project.CheckAsync("dotnet", "build", "--no-restore", "-p:ArmadilloCheckAssemblyLine=false");

        Assert.Contains("ARMADILLO001: Add the assembly attribute [assembly: ArmadilloTestFramework]", output, StringComparison.Ordinal);
        var assembly = await File.ReadAllTextAsync(Path.Combine(project.Directory, GetAssembly("WithoutAttribute")));
        Assert.DoesNotContain("ArmadilloTestFrameworkAttribute", assembly, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("With_xunit", "", ".FailurePoints", ".Redis", ".RequestFailures")]
    [InlineData("Removed", "", ".ArangoDb", ".FailurePoints")]
    [InlineData("OwnImport", "", ".FailurePoints", ".Postgres")]
    [InlineData("AllExcluded")]
    public async Task A_project_imports_the_namespaces_of_its_packages_except_for_ambiguous_and_removed_ones(
        string project, params string[] expected)
    {
        var file = Path.Combine(projects[project].Directory, "obj", "Debug", "net11.0", $"{project}.GlobalUsings.g.cs");

        var imports = Regex.Matches(await File.ReadAllTextAsync(file), @"Armadillo\.Testing(.*);").Select(match => match.Groups[1].Value);

        Assert.Equal(expected, imports);
    }

    [Fact]
    [Needs("postgres", "mariadbd", "mongod")]
    public async Task The_oldest_drivers_work() =>
        AssertPassed(4, await RunTestsAsync("OldestDrivers", "--filter", "BindingTests|Npgsql|MySql|Mongo", "--", OneClassAtATime));

    [Theory]
    [InlineData("OldestDrivers")]
    [InlineData("NewestDrivers")]
    [Needs("container-engine")]
    public async Task A_project_keeps_its_own_Testcontainers_and_YamlDotNet(string project) =>
        AssertPassed(2, await RunTestsAsync(project, "--filter", "YamlTests|EngineClientTests"));

    /// <summary>The tests of the kits have the newest versions of the other drivers.</summary>
    [Fact]
    [Needs("mariadbd")]
    public async Task The_newest_drivers_have_every_member_that_the_kits_use_and_MySqlConnector_works() =>
        AssertPassed(2, await RunTestsAsync("NewestDrivers", "--filter", "BindingTests|MySqlConnectorTests"));

    [Fact]
    [Needs("mariadbd", "rabbitmq-server", "container-engine")]
    public async Task The_other_kits_chaos_runs_and_containers_work_when_their_packages_are_added() =>
        AssertPassed(6, await RunTestsAsync("OtherPackages", "--", OneClassAtATime));

    [Fact]
    [Needs("redis-server", "mongod")]
    public async Task The_oldest_versions_of_dependencies_work()
    {
        AssertPassed(2, await RunTestsAsync("Oldest"));

        var restored = await File.ReadAllTextAsync(Path.Combine(projects["Oldest"].Directory, "obj", "project.assets.json"));
        Assert.Contains($"\"xunit/{VersionRange.Of("xunit").Oldest}\"", restored, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("net11.0", "Postgres", "Npgsql", "6.0.11", "ARMADILLO004: Armadillo.Testing.Postgres needs Npgsql 8.0 or later, and this")]
    [InlineData("net11.0", "MongoDb", "MongoDB.Driver", "2.30.0", "ARMADILLO005: Armadillo.Testing.MongoDb needs MongoDB.Driver 3.0")]
    [InlineData("net8.0", "Postgres", "Npgsql", "8.0.0", "supports: net11.0")]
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

    private static string GetAssembly(string project) => $"bin/Debug/net11.0/{project}.dll";

    /// <summary>Names the assembly, because with the project, MSBuild would take longer than the tests.</summary>
    private Task<string> RunTestsAsync(string project, params string[] options) =>
        projects[project].CheckAsync("dotnet", ["test", GetAssembly(project), .. options]);

    private Task<string> RunTUnitAsync(string project, string testClass) =>
        projects[project].CheckAsync("dotnet", GetAssembly(project), "--treenode-filter", $"/*/*/{testClass}/*");
}
