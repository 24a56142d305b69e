using System.Xml.Linq;
using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Packages.Tests;

/// <summary>
/// Creates projects from the installed template, and builds them as one solution, because each start of MSBuild and NuGet takes seconds.
/// Each project still has only its own packages.
/// </summary>
public sealed class NewProjects(Installation installation) : IAsyncLifetime
{
    public const string Chaos = "Armadillo.Testing.Chaos";
    public const string Containers = "Armadillo.Testing.Containers";
    public const string Testcontainers = "Armadillo.Testing.Testcontainers";

    /// <summary>The first version that traces its commands, from which sweeps take their source lines.</summary>
    private const string TracingMongoDriver = "3.10.0";

    /// <summary>Uses the package Docker.DotNet, whose assembly and namespaces have the names of those of Docker.DotNet.Enhanced.</summary>
    private const string TestcontainersWithFirstClient = "3.10.0";

    /// <summary>Uses Docker.DotNet.Enhanced 3, whose API version 4 has changed. The project OtherPackages has the newest one.</summary>
    private const string TestcontainersWithEarlierFork = "4.10.0";

    private readonly Dictionary<string, Shell> _projects = [];

    public static IReadOnlyList<string> TemplateServers { get; } = ["arangodb", "postgres", "redis", "program"];

    public static IReadOnlyList<string> KitsBeyondTemplate { get; } =
        ["Armadillo.Testing.MariaDb", "Armadillo.Testing.MongoDb", "Armadillo.Testing.RabbitMq"];

    /// <summary>The package for each framework of the template.</summary>
    public static IReadOnlyDictionary<string, string> Adapters { get; } = new Dictionary<string, string>
    {
        ["xunit"] = "Armadillo.Testing.Xunit",
        ["xunit3"] = "Armadillo.Testing.XunitV3",
        ["nunit"] = "Armadillo.Testing.NUnit",
        ["mstest"] = "Armadillo.Testing.MSTest",
        ["tunit"] = "Armadillo.Testing.TUnit",
    };

    internal Shell this[string name] => _projects[name];

    public async Task InitializeAsync()
    {
        var allServers = TemplateServers.SelectMany(server => new[] { "--server", server }).ToList();
        foreach (var framework in Adapters.Keys)
        {
            var project = await CreateAsync($"With_{framework}", ["--framework", framework, .. allServers]);
            await ReadmeExamples.PasteFirstTestAsync(project.Directory, framework);
        }

        if (Matrix.IsRequested)
        {
            await CreateWithNewestXunitAsync();
            await CreateWithOldestFrameworksAsync();
        }

        await CreateWithNewestNUnitAsync();
        var newest = await CreateWithDriversAsync("NewestDrivers", range => range.Newest);
        var oldest = await CreateWithDriversAsync("OldestDrivers", range => range.Oldest);
        SetPackage(oldest, "MongoDB.Driver", TracingMongoDriver);
        SetPackage(oldest, "Testcontainers", TestcontainersWithFirstClient);
        SetPackage(newest, "Testcontainers", TestcontainersWithEarlierFork);
        await CreateWithOldestDependenciesAsync();
        await CreateWithOtherPackagesAsync();
        await CreateFixtureLibraryAsync();
        await CreateProgramAsync();
        await CreateWithChangedImportsAsync();
        await AddExistingCodeAsync();
        await BuildAsync();
    }

    public Task DisposeAsync() => Task.CompletedTask;

    private static string GetProjectFile(Shell project) => Directory.GetFiles(project.Directory, "*.csproj").Single();

    /// <summary>Makes the edit of <c>dotnet add package</c>, which takes seconds. The tutorial runs that command.</summary>
    private static void SetPackage(Shell project, string id, string version)
    {
        RemovePackage(project, id);
        AddItem(project, new XElement("PackageReference", new XAttribute("Include", id), new XAttribute("Version", version)));
    }

    private static void RemovePackage(Shell project, string id) => Edit(
        project, root => root.Descendants("PackageReference").Where(reference => (string?)reference.Attribute("Include") == id).Remove());

    private static void AddItem(Shell project, XElement item) => Edit(project, root => root.Add(new XElement("ItemGroup", item)));

    private static void Edit(Shell project, Action<XElement> edit)
    {
        var path = GetProjectFile(project);
        var document = XDocument.Load(path);
        edit(document.Root!);
        document.Save(path);
    }

    private static string AddUserTests(Shell project, string file)
    {
        var path = Path.Combine(project.Directory, $"{file}.cs");
        File.Copy(Path.Combine(AppContext.BaseDirectory, "UserTests", $"{file}.cs"), path);
        return path;
    }

    private async Task<Shell> CreateAsync(string name, params string[] options)
    {
        var project = await installation.CreateProjectAsync(name, options);
        _projects.Add(name, project);
        return project;
    }

    private async Task<Shell> CreateWithReadmeExamplesAsync(string framework)
    {
        var project = await CreateAsync($"Readme_{framework}", "--framework", framework);
        SetPackage(project, "Armadillo.Testing.Postgres", installation.Version);
        AddItem(project, XElement.Parse("""<None Update="schema.sql" CopyToOutputDirectory="PreserveNewest" />"""));
        await ReadmeExamples.PasteAsync(project.Directory, isNUnit: framework == "nunit");
        return project;
    }

    private async Task CreateWithNewestXunitAsync()
    {
        var project = await CreateWithReadmeExamplesAsync("xunit3");
        SetPackage(project, "xunit.v3", VersionRange.Of("xunit.v3").Newest);

        // From version 4 on, this package refuses VSTest.
        RemovePackage(project, "xunit.runner.visualstudio");
        RemovePackage(project, "Microsoft.NET.Test.Sdk");
        await File.WriteAllTextAsync(
            Path.Combine(project.Directory, "global.json"), """{ "test": { "runner": "Microsoft.Testing.Platform" } }""");
    }

    private async Task CreateWithNewestNUnitAsync()
    {
        var project = await CreateWithReadmeExamplesAsync("nunit");
        SetPackage(project, "NUnit", VersionRange.Of("NUnit").Newest);
        SetPackage(project, "NUnit3TestAdapter", "6.4.0");
        SetPackage(project, "xunit.assert", VersionRange.Of("xunit").Newest);
        var bindingTests = AddUserTests(project, "BindingTests");
        await File.WriteAllTextAsync(bindingTests, ReadmeExamples.ToNUnit(await File.ReadAllTextAsync(bindingTests)));
    }

    /// <summary>The template itself has the oldest versions of xUnit v3 and NUnit.</summary>
    private async Task CreateWithOldestFrameworksAsync()
    {
        var mstest = await CreateAsync("Oldest_mstest", "--framework", "mstest", "--server", "redis");
        SetPackage(mstest, "MSTest.TestFramework", VersionRange.Of("MSTest.TestFramework").Oldest);
        SetPackage(mstest, "MSTest.TestAdapter", VersionRange.Of("MSTest.TestFramework").Oldest);

        var tunit = await CreateAsync("Oldest_tunit", "--framework", "tunit", "--server", "redis");
        SetPackage(tunit, "TUnit", VersionRange.Of("TUnit").Oldest);
    }

    private async Task CreateWithOldestDependenciesAsync()
    {
        var project = await CreateAsync("Oldest", "--framework", "xunit", "--server", "redis");
        AddUserTests(project, "MongoDbTests");
        SetPackage(project, "Armadillo.Testing.MongoDb", installation.Version);
        foreach (var package in (string[])["xunit", "Microsoft.Extensions.Configuration.Json", "Polly.Core", "MongoDB.Driver"])
        {
            SetPackage(project, package, VersionRange.Of(package).Oldest);
        }
    }

    private async Task<Shell> CreateWithDriversAsync(string name, Func<VersionRange, string> chooseVersion)
    {
        var project = await CreateWithoutTestsAsync(
            name, ["Armadillo.Testing.Postgres", "Armadillo.Testing.MariaDb", "Armadillo.Testing.MongoDb", "Armadillo.Testing.Redis"]);
        AddUserTests(project, "DriverTests");
        AddUserTests(project, "OwnLibraryTests");
        AddUserTests(project, "BindingTests");
        foreach (var package in (string[])["Npgsql", "MySqlConnector", "MongoDB.Driver", "YamlDotNet"])
        {
            SetPackage(project, package, chooseVersion(VersionRange.Of(package)));
        }

        return project;
    }

    private async Task CreateWithOtherPackagesAsync()
    {
        var project = await CreateWithoutTestsAsync("OtherPackages", [.. KitsBeyondTemplate, Chaos, Testcontainers]);
        foreach (var file in (string[])["KitTests", "ChaosTests", "ContainerTests"])
        {
            AddUserTests(project, file);
        }
    }

    private async Task<Shell> CreateWithoutTestsAsync(string name, IEnumerable<string> packages)
    {
        var project = await CreateAsync(name, "--server", "program");
        File.Delete(Path.Combine(project.Directory, "PageTests.cs"));
        foreach (var package in packages)
        {
            SetPackage(project, package, installation.Version);
        }

        return project;
    }

    /// <summary>It has no assembly attribute, and the build fails if it is asked for one.</summary>
    private async Task CreateFixtureLibraryAsync()
    {
        var project = await CreateAsync("Fixtures", "--server", "redis");
        await File.WriteAllTextAsync(Path.Combine(project.Directory, "armadillo.json"), "{}");
        RemovePackage(project, "Microsoft.NET.Test.Sdk");
        RemovePackage(project, "xunit.runner.visualstudio");
    }

    /// <summary>It gets the adapter through the library of fixtures, and its language has no global imports.</summary>
    private async Task CreateProgramAsync()
    {
        var project = await CreatePlainAsync(
            "Program",
            "<OutputType>Exe</OutputType><LangVersion>9.0</LangVersion>",
            """<ProjectReference Include="../Fixtures/Fixtures.csproj" />""");
        await File.WriteAllTextAsync(Path.Combine(project.Directory, "Program.cs"), "System.Console.WriteLine();");
    }

    /// <summary>Each has both kits with a <c>TestDatabase</c>.</summary>
    private async Task CreateWithChangedImportsAsync()
    {
        var kits = $"""
            <PackageReference Include="Armadillo.Testing.ArangoDb" Version="{installation.Version}" />
            <PackageReference Include="Armadillo.Testing.Postgres" Version="{installation.Version}" />
            """;
        await CreatePlainAsync("Removed", "", $"""{kits}<Using Remove="Armadillo.Testing.Postgres;Armadillo.Testing.RequestFailures" />""");
        await CreatePlainAsync(
            "OwnImport",
            "<ArmadilloExcludedUsings>Armadillo.Testing.RequestFailures</ArmadilloExcludedUsings>",
            $"""{kits}<Using Include="Armadillo.Testing.Postgres" />""");
        await CreatePlainAsync("AllExcluded", "<ArmadilloExcludedUsings>*</ArmadilloExcludedUsings>", kits);
    }

    /// <summary>Creates a project without the template, and so without <c>ImplicitUsings</c>.</summary>
    private async Task<Shell> CreatePlainAsync(string name, string properties, string items)
    {
        var project = installation.CreateShell(name);
        _projects.Add(name, project);
        await File.WriteAllTextAsync(
            Path.Combine(project.Directory, $"{name}.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>net11.0</TargetFramework>{properties}</PropertyGroup>
              <ItemGroup>{items}</ItemGroup>
            </Project>
            """);
        return project;
    }

    /// <summary>What a project may have before it gets the packages. All of this must still build.</summary>
    private async Task AddExistingCodeAsync()
    {
        const string Faults = "using Shop; class Faults { object First => Fault.Torn; } namespace Shop { enum Fault { Torn } }";
        const string Link = """System.Reflection.AssemblyMetadata("Docs", "https://example.test/[1]")""";
        const string Quote = """class Quote { public const string Line = "[assembly: ArmadilloTestFramework]"; }""";
        await WriteAsync("With_xunit", $"// [assembly: ArmadilloTestFramework]\n{Faults}\n{Quote}");
        AddUserTests(this["With_xunit"], "OwnRegistrationTests");
        Edit(this["With_xunit"], root => root.Add(new XElement("PropertyGroup", new XElement("TreatWarningsAsErrors", true))));
        await WriteAsync("OtherPackages", $"[assembly: {Link}, Armadillo.Testing.ArmadilloTestFramework(Services = null)]");
        await WriteAsync("With_tunit", """class Failures { void Stop() => Fail.Test("on purpose"); }""");
        AddItem(this["NewestDrivers"], XElement.Parse("""<AssemblyAttribute Include="Armadillo.Testing.ArmadilloTestFramework" />"""));
        AddUserTests(this["Readme_nunit"], "LifeCycleTests");

        Task WriteAsync(string project, string code) =>
            File.WriteAllTextAsync(Path.Combine(this[project].Directory, "Ann's (1), 100% `$@.cs"), code);
    }

    private async Task BuildAsync()
    {
        var solution = installation.CreateShell("NewProjects");
        var projects = _projects.Values.Select(project => new XElement("Project", new XAttribute("Path", GetProjectFile(project))));
        await File.WriteAllTextAsync(Path.Combine(solution.Directory, "NewProjects.slnx"), new XElement("Solution", projects).ToString());
        await solution.CheckAsync("dotnet", "build", "-maxCpuCount:1", "-p:NuGetAudit=false");
    }
}
