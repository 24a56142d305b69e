using System.Reflection;
using System.Text;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Options;

/// <summary>All options of one series of arangod's releases and those of the emulator, from the embedded tables.</summary>
internal sealed class OptionTable
{
    /// <summary>Only a build with failure tests has this option.</summary>
    public const string FailurePointOption = "server.failure-point";

    private const char ListSeparator = '\x1f';

    // Lines are cut into fields only when somebody asks for the option: a start touches about thirty of 480.
    private readonly Dictionary<string, string> _lines = new(512, StringComparer.Ordinal);
    private readonly Dictionary<string, OptionDefinition> _known = new(StringComparer.Ordinal);

    // Requests look up options, too, and several at a time.
    private readonly Lock _lock = new();
    private readonly Lazy<OptionTable> _usual = new(static () => new OptionTable(new ServerBuild(ReleaseSeries.V3_12)));

    public OptionTable(ServerBuild build)
    {
        Build = build;
        Read($"options-{build.Series.Name()}.tsv");
        Read("options-emulator.tsv");
        if (build.HasFailureTests)
        {
            _lines.Add(FailurePointOption, $"{FailurePointOption}\ta\tCPAS\tr\t\t\t\t\t");
        }
    }

    public ServerBuild Build { get; }

    /// <summary>Without those that are accepted under an old name or without effect.</summary>
    public IEnumerable<string> Names => _lines.Keys;

    /// <summary>Null for an unknown option. One that has been renamed comes with its new name.</summary>
    public OptionDefinition? Find(string name)
    {
        lock (_lock)
        {
            return FindKnown(name);
        }
    }

    private OptionDefinition? FindKnown(string name)
    {
        if (_known.TryGetValue(name, out var known))
        {
            return known;
        }

        if (!_lines.TryGetValue(name, out var line))
        {
            // A build that was asked about replicated logs knows their option in every version.
            return name == Product.ReplicationVersionOption && Build.WithReplicatedLogs is { } asked
                ? _known[name] = new OptionTable(new ServerBuild(ReleaseSeries.V3_12, asked)).Find(name)!
                : FindOld(name);
        }

        var definition = Parse(line);
        return _known[name] = name == Product.ReplicationVersionOption && Build.ReplicatedLogs
            ? definition with { AllowedValues = ["1", "2"] }
            : definition;
    }

    /// <summary>What the emulator takes where a series has no option to say otherwise: the default of 3.12.</summary>
    public string[] UsualDefaults(string name) =>
        Build.Series == ReleaseSeries.V3_12 ? [] : _usual.Value.Find(name)?.Defaults ?? [];

    private void Read(string resource)
    {
        foreach (var line in LinesOf(resource))
        {
            _lines.Add(line[..line.IndexOf('\t')], line);
        }
    }

    private static IEnumerable<string> LinesOf(string resource)
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream(resource)!;
        using var reader = new StreamReader(stream, Encoding.UTF8);
        while (reader.ReadLine() is { } line)
        {
            yield return line;
        }
    }

    /// <summary>The table of old names has the first and the last series that accept one, and its new name or whether it requires a value.</summary>
    private OptionDefinition? FindOld(string name)
    {
        var entry = LinesOf("options-old.tsv").Select(static l => l.Split('\t'))
            .FirstOrDefault(f => f[2] == name
                && ReleaseSeriesNames.Parse(f[0]) <= Build.Series && Build.Series <= ReleaseSeriesNames.Parse(f[1]));
        return entry is null ? null
            : entry[3].StartsWith('=') ? Find(entry[3][1..])
            : _known[name] = new OptionDefinition(name, OptionType.Text, "", entry[3] + "o", [], "", "", [], "");
    }

    private static OptionDefinition Parse(string line)
    {
        var f = line.Split('\t');
        return new OptionDefinition(f[0], TypeOf(f[1][0]), f[2], f[3], Cut(f[4], ListSeparator), f[5], f[6], Cut(f[7], ','), f[8])
        {
            IntroducedIn = f.Length > 9 ? Cut(f[9], ',') : [],
            DeprecatedIn = f.Length > 10 ? Cut(f[10], ',') : [],
        };
    }

    private static string[] Cut(string text, char separator) => text.Length == 0 ? [] : text.Split(separator);

    private static OptionType TypeOf(char code) => code switch
    {
        'b' => OptionType.Boolean,
        'i' => OptionType.Int32,
        'l' => OptionType.Int64,
        'h' => OptionType.UInt16,
        'u' => OptionType.UInt32,
        'w' => OptionType.UInt64,
        'd' => OptionType.Double,
        's' => OptionType.Text,
        _ => OptionType.TextList,
    };
}
