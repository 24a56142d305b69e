using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Configuration;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tool;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Documentation.Tests;

/// <summary>What README and docs tell people to set can be set, whichever packages their project has.</summary>
public sealed partial class DocumentedSettingsTests : IDisposable
{
    private static readonly string _repository = Path.GetFullPath(Path.Combine(GetThisFilePath(), "../../.."));
    private readonly string _directory = Directory.CreateTempSubdirectory("armadillo-settings-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    public static TheoryData<string, string> Settings
    {
        get
        {
            var data = new TheoryData<string, string>();
            foreach (var key in new ConfigurationKeys([.. WithKits(new ServiceCollection()).Select(service => service.ImplementationInstance).OfType<RegisteredSection>()]).All)
            {
                data.Add(key.Path, GetExample(key));
            }

            return data;
        }
    }

    /// <summary>All variables in the shell examples of one document at once, and each of its JSON files.</summary>
    public static TheoryData<string> Documents => [.. Page.AllNames];

    /// <summary>One row can stand for the settings of several kits, as <c>*:Image</c> does.</summary>
    [Fact]
    public void Every_setting_is_documented()
    {
        var page = Page.Read("docs/reference/configuration.md").Text;
        var rows = Row().Matches(page).Select(row => row.Groups["key"].Value).ToList();
        var services = WithKits(new ServiceCollection()).Select(service => service.ImplementationInstance);
        var keys = new ConfigurationKeys([.. services.OfType<RegisteredSection>()]);

        // Settings that all ArangoDB specs share are documented once.
        var paths = keys.All.Where(key => !IsInherited(key)).Select(key => key.Path).ToList();

        Assert.NotEmpty(paths);
        Assert.Empty(paths.Where(path => !rows.Any(row => Covers(row, path))).Select(path => "missing: " + path));
        Assert.Empty(rows.Where(row => !paths.Any(path => Covers(row, path))).Select(row => "stale: " + row));
        Assert.All(keys.Aliases, alias => Assert.Contains($"`{alias.Variable}`", page, StringComparison.Ordinal));

        static bool Covers(string row, string path) => Regex.IsMatch(path, $"^{row.Replace("*", "[^:]+", StringComparison.Ordinal)}$");

        static bool IsInherited(ConfigurationKey key) =>
            key.Path.Split(':') is ["ArangoDb", "Cluster" or "Agency", var name] && typeof(ArangoSpec).GetProperty(name) is not null;
    }

    [Theory]
    [MemberData(nameof(Settings))]
    public void Every_setting_can_be_used_with_and_without_its_kit(string path, string value)
    {
        var names = path.Split(':');
        var variable = string.Join("__", names.Select(name => string.Concat(name.Select((c, i) => i > 0 && char.IsUpper(c) ? $"_{c}" : $"{c}")))).ToUpperInvariant();
        File.WriteAllText(Path.Combine(_directory, "armadillo.json"), "{" + string.Join(": {", names.Select(name => $"\"{name}\"")) + $": \"{value}\"" + new string('}', names.Length));

        Read([KeyValuePair.Create(variable, (string?)value)]);
    }

    [Theory]
    [MemberData(nameof(Documents))]
    public void Every_example_of_the_documentation_can_be_used_with_and_without_kits(string document)
    {
        var text = File.ReadAllText(Path.Combine(_repository, document));
        var variables = Variable().Matches(text).Where(match => match.Groups[1].Value is not "CONFIG")
            .GroupBy(match => match.Groups[1].Value, match => match.Groups[2].Value.Trim('\'')).Select(group => KeyValuePair.Create(group.Key, (string?)group.First())).ToList();
        foreach (var json in Json().Matches(text).Select(match => match.Groups[1].Value).Where(_ => document.EndsWith("configuration.md", StringComparison.Ordinal)).DefaultIfEmpty("{}"))
        {
            File.WriteAllText(Path.Combine(_directory, "armadillo.json"), json);
            Read(variables);
        }
    }

    /// <summary>Throws when a value cannot be used, by the core alone or by any kit.</summary>
    private void Read(IEnumerable<KeyValuePair<string, string?>> variables)
    {
        var environment = new ConfigurationEnvironment(
            _directory, new ConfigurationBuilder().AddInMemoryCollection(variables.Select(pair => KeyValuePair.Create(pair.Key.Replace("__", ":", StringComparison.Ordinal), pair.Value))).Build());
        using var core = new ServiceCollection().AddSingleton(environment).AddArmadillo().BuildServiceProvider();
        Assert.NotNull(core.GetRequiredService<IOptions<ArmadilloOptions>>().Value);
        using var all = WithKits(new ServiceCollection().AddSingleton(environment)).BuildServiceProvider();
        Assert.NotNull(all.GetConfiguredSpec<ClusterSpec>());
        Assert.NotNull(all.GetConfiguredSpec<AgencySpec>());
        Assert.NotNull(all.GetConfiguredSpec<PostgresSpec>());
    }

    private static IServiceCollection WithKits(IServiceCollection services) => InstalledKits.Find().Aggregate(services.AddArmadillo(), (collection, kit) =>
    {
        kit.AddServices(collection);
        return collection;
    });

    private static string GetExample(ConfigurationKey key) => key.Type switch
    {
        { IsEnum: true } type => Enum.GetNames(type)[^1],
        _ when key.AllowsChildKeys => "log.level=info",
        _ when key.Type == typeof(bool) => "true",
        _ when key.Type == typeof(TimeSpan) => "90s",
        _ when key.Type == typeof(PortRange) => "20000-21000",
        _ when key.Type == typeof(Arangod) => "docker:arangodb:3.12",
        _ when key.Path.EndsWith("RootDirectory", StringComparison.Ordinal) => Path.GetTempPath(),
        _ when key.Path.EndsWith("ListenAddress", StringComparison.Ordinal) => "127.0.0.1",
        _ when key.Path == nameof(ArmadilloOptions.Sweep) => "races",
        _ when key.Path == nameof(ArmadilloOptions.SweepShard) => "2/4",
        _ => "10",
    };

    private static string GetThisFilePath([CallerFilePath] string path = "") => path;

    [GeneratedRegex(@"\bARMADILLO_([A-Z0-9_]+)=('[^'\n]*'|[^\s`]+)")]
    private static partial Regex Variable();

    [GeneratedRegex(@"^\| `(?<key>[\w:*]+)` \|", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex(@"```json\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Json();
}
