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
            await CreateAsync($"With_{framework}", ["--framework", framework, .. allServers]);
        }

        await CreateWithReadmeExampleAsync();
        await CreateWithOldestDependenciesAsync();
        await CreateWithUserTestsAsync("KitTests", KitsBeyondTemplate);
        await CreateWithUserTestsAsync("ChaosTests", Chaos);
        await CreateWithUserTestsAsync("ContainerTests", Containers, Testcontainers);
        await BuildAsync();
    }

    public Task DisposeAsync() => Task.CompletedTask;

    private static string GetProjectFile(Shell project) => Directory.GetFiles(project.Directory, "*.csproj").Single();

    /// <summary>Makes the edit of <c>dotnet add package</c>, which takes seconds. The tutorial runs that command.</summary>
    private static void SetPackage(Shell project, string id, string version)
    {
        var path = GetProjectFile(project);
        var document = XDocument.Load(path);
        document.Descendants("PackageReference").Where(reference => (string?)reference.Attribute("Include") == id).Remove();
        var added = new XElement("PackageReference", new XAttribute("Include", id), new XAttribute("Version", version));
        document.Root!.Add(new XElement("ItemGroup", added));
        document.Save(path);
    }

    private async Task<Shell> CreateAsync(string name, params string[] options)
    {
        var project = await installation.CreateProjectAsync(name, options);
        _projects.Add(name, project);
        return project;
    }

    private async Task CreateWithReadmeExampleAsync()
    {
        var project = await CreateAsync("Pasted");
        var readme = await File.ReadAllTextAsync(Path.Combine(Checkout.Root, "README.md"));
        var example = readme.Split("```csharp")[1].Split("```")[0];
        await File.WriteAllTextAsync(Path.Combine(project.Directory, "FirstTests.cs"), example);
    }

    private async Task CreateWithOldestDependenciesAsync()
    {
        var project = await CreateAsync("Oldest", "--framework", "xunit", "--server", "redis");
        SetPackage(project, "xunit", "2.4.2");
        SetPackage(project, "Microsoft.Extensions.Configuration.Json", "8.0.0");
        SetPackage(project, "Polly.Core", "8.2.0");
    }

    private async Task CreateWithUserTestsAsync(string file, params IEnumerable<string> packages)
    {
        var project = await CreateAsync(file, "--server", "program");
        File.Delete(Path.Combine(project.Directory, "PageTests.cs"));
        File.Copy(Path.Combine(AppContext.BaseDirectory, "UserTests", $"{file}.cs"), Path.Combine(project.Directory, $"{file}.cs"));
        foreach (var package in packages)
        {
            SetPackage(project, package, installation.Version);
        }
    }

    private async Task BuildAsync()
    {
        var solution = installation.CreateShell("NewProjects");
        var projects = _projects.Values.Select(project => new XElement("Project", new XAttribute("Path", GetProjectFile(project))));
        await File.WriteAllTextAsync(Path.Combine(solution.Directory, "NewProjects.slnx"), new XElement("Solution", projects).ToString());

        // CS0108 means that a new member of a base class collides with a member of the user.
        await solution.CheckAsync("dotnet", "build", "-maxCpuCount:1", "-p:WarningsAsErrors=CS0108");
    }
}
