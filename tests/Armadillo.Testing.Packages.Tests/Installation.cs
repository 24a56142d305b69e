using Armadillo.Testing.Commands;

namespace Armadillo.Testing.Packages.Tests;

[CollectionDefinition(nameof(Installation))]
public sealed class InstallationCollection : ICollectionFixture<Installation>;

/// <summary>
/// Installs the tool and the template from their packages into a directory outside the checkout. The packages are those in the folder
/// <c>TESTED_PACKAGES</c>, which <c>test.sh</c> fills; without it, they are packed here.
/// </summary>
public sealed class Installation : IAsyncLifetime
{
    public const string ToolPackage = "Armadillo.Testing.Tool";
    public const string TemplatePackage = "Armadillo.Testing.Templates";

    private readonly string _root = Directory.CreateTempSubdirectory("installed-").FullName;
    private string _feed = "";
    private string _userPackages = "";

    public string Version { get; private set; } = "";

    public IEnumerable<string> PackageIds =>
        Directory.GetFiles(_feed, "*.nupkg").Select(path => Path.GetFileName(path)[..^$".{Version}.nupkg".Length]);

    public string ToolPath => Path.Combine(_root, "tool", "armadillo");

    /// <summary>Whether the package source has supplied the ReadyToRun compiler. Without it, packages are portable only.</summary>
    public bool HasCompiler => Directory.GetDirectories(_userPackages, "microsoft.netcore.app.crossgen2.*").Length > 0;

    /// <summary>The arguments of <c>dotnet new</c> that leave the templates of the user as they are.</summary>
    private string[] TemplateHive => ["--debug:custom-hive", Path.Combine(_root, "templates")];

    public async Task InitializeAsync()
    {
        var checkout = new Shell(Checkout.Root);
        _feed = Environment.GetEnvironmentVariable("TESTED_PACKAGES") ?? await PackAsync(checkout, Path.Combine(_root, "packages"));
        var toolPackage = Assert.Single(Directory.GetFiles(_feed, $"{ToolPackage}.*.nupkg"));
        Version = Path.GetFileNameWithoutExtension(toolPackage)[(ToolPackage.Length + 1)..];
        var locals = await checkout.CheckAsync("dotnet", "nuget", "locals", "global-packages", "--list", "--force-english-output");
        _userPackages = locals.Split("global-packages: ")[1].Trim();

        var shell = CreateShell("setup");
        await File.WriteAllTextAsync(Path.Combine(_root, "nuget.config"), "<configuration />");
        await shell.CheckAsync("dotnet", "nuget", "add", "source", _feed, "--name", "tested", "--configfile", "../nuget.config");
        await shell.CheckAsync("dotnet", "tool", "install", ToolPackage, "--version", Version, "--tool-path", "../tool");
        await shell.CheckAsync("dotnet", ["new", "install", GetPackagePath(TemplatePackage), .. TemplateHive]);
    }

    public Task DisposeAsync()
    {
        Directory.Delete(_root, recursive: true);
        return Task.CompletedTask;
    }

    public string GetPackagePath(string id) => Path.Combine(_feed, $"{id}.{Version}.nupkg");

    /// <summary>Creates a directory in which the packages can be restored.</summary>
    internal Shell CreateShell(string name) => new(Directory.CreateDirectory(Path.Combine(_root, name)).FullName)
    {
        Variables = new Dictionary<string, string?>
        {
            // Each run has a new version, which must not pile up in the package cache of the user. That cache is only read.
            ["NUGET_PACKAGES"] = Path.Combine(_root, "restored"),
            ["NUGET_FALLBACK_PACKAGES"] = _userPackages,

            // The list of running topologies.
            ["XDG_RUNTIME_DIR"] = Path.Combine(_root, name),

            // A build server that lives on would hold the output open.
            ["MSBUILDDISABLENODEREUSE"] = "1",
            ["DOTNET_CLI_UI_LANGUAGE"] = "en",
            ["ARMADILLO_ARANGOD"] = null,
        },
    };

    /// <summary>Creates a project from the template.</summary>
    internal async Task<Shell> CreateProjectAsync(string name, params string[] options)
    {
        var shell = CreateShell(name);
        await shell.CheckAsync("dotnet", ["new", "armadillo-tests", .. options, .. TemplateHive]);
        return shell;
    }

    private static async Task<string> PackAsync(Shell checkout, string folder)
    {
        var shell = checkout with { Variables = new Dictionary<string, string?> { ["MSBUILDDISABLENODEREUSE"] = "1" } };
        await shell.CheckAsync(Path.Combine(Checkout.Root, "scripts", "pack.sh"), folder);
        return folder;
    }
}
