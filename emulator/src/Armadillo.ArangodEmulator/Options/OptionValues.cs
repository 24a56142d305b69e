using System.Globalization;

namespace Armadillo.ArangodEmulator.Options;

/// <summary>What was given and what defaults to what.</summary>
internal sealed class OptionValues(OptionTable table)
{
    private readonly Dictionary<string, List<string>> _given = new(StringComparer.Ordinal);

    public OptionTable Table { get; } = table;

    /// <summary>Those that were given, in order of their names.</summary>
    public IEnumerable<OptionDefinition> Given => _given.Keys.Order(StringComparer.Ordinal).Select(n => Table.Find(n)!);

    /// <summary>Old names that were given, with the new ones.</summary>
    public SortedDictionary<string, string> Renamed { get; } = new(StringComparer.Ordinal);

    public bool IsSet(string name) => _given.ContainsKey(name);

    /// <summary>Takes one value; lists grow, everything else is replaced.</summary>
    /// <param name="name">The name that was given; an old one perhaps.</param>
    /// <param name="definition">The option of that name.</param>
    /// <param name="value">Its value.</param>
    public void Set(string name, OptionDefinition definition, string value)
    {
        if (name != definition.Name)
        {
            Renamed[name] = definition.Name;
        }

        OptionValidation.Check(definition, value);
        if (!_given.TryGetValue(definition.Name, out var values))
        {
            _given[definition.Name] = values = [];
        }

        if (definition.Type != OptionType.TextList)
        {
            values.Clear();
        }

        values.Add(value);
    }

    public IReadOnlyList<string> List(string name)
    {
        if (_given.TryGetValue(name, out var given) && !Table.Find(name)!.IsObsolete)
        {
            return given;
        }

        return Table.Find(name) is { IsObsolete: false } definition
            ? _given.TryGetValue(definition.Name, out given) ? given : definition.Defaults
            : Table.UsualDefaults(name);
    }

    public string Text(string name) => List(name) is [.., var last] ? last : "";

    public bool Flag(string name)
    {
        var list = List(name);
        return list.Count > 0 && OptionNumbers.TryBoolean(list[^1], out var value) && value;
    }

    public long Number(string name) => OptionNumbers.TryInteger(Text(name), out var value) ? (long)Math.Min(value, long.MaxValue) : 0;

    /// <summary>Version 3.11 has the default 0, which stands for the minimum.</summary>
    public long DefaultReplicationFactor =>
        Number("cluster.default-replication-factor") is > 0 and var factor ? factor : Number("cluster.min-replication-factor");

    public double Double(string name) => double.Parse(Text(name), CultureInfo.InvariantCulture);

    public TimeSpan Seconds(string name) => TimeSpan.FromSeconds(Math.Min(Double(name), TimeSpan.MaxValue.TotalSeconds / 2));

    public TimeSpan Milliseconds(string name) => TimeSpan.FromMilliseconds(Number(name));
}
