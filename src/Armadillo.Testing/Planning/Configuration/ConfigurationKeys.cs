using System.ComponentModel;
using System.Reflection;
using System.Text.Json.Nodes;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.Configuration;

namespace Armadillo.Testing.Configuration;

/// <summary>One setting: a property that can be written in a file or variable.</summary>
/// <param name="Path">The whole key, for example <c>ArangoDb:Cluster:DbServers</c>.</param>
/// <param name="Property">The property that gets the value.</param>
internal sealed record ConfigurationKey(string Path, PropertyInfo Property)
{
    /// <summary>Type of the value.</summary>
    public Type Type => Nullable.GetUnderlyingType(Property.PropertyType) ?? Property.PropertyType;

    /// <summary>Whether any names may follow below the key, as for startup options and environment variables.</summary>
    public bool AllowsChildKeys => IsDictionary || IsList || TypeDescriptor.GetConverter(Type).CanConvertFrom(typeof(JsonObject));

    /// <summary>Whether the value is a dictionary, which the binder reads name by name.</summary>
    public bool IsDictionary => Type.IsAssignableTo(typeof(IReadOnlyDictionary<string, string>));

    /// <summary>Whether the value is a list of strings, which the binder reads item by item.</summary>
    public bool IsList => Property.IsDefined(typeof(ListSettingAttribute), inherit: true);

    /// <summary>Whether the value is not a setting itself, but an object whose properties are.</summary>
    public bool IsGroup => !AllowsChildKeys && !TypeDescriptor.GetConverter(Type).CanConvertFrom(typeof(string));

    /// <summary>Whether the value is the path of a directory, which need not exist.</summary>
    public bool IsDirectory => Property.Name.EndsWith("Directory", StringComparison.Ordinal);

    /// <summary>Whether the value is the path of a file, directory or program.</summary>
    public bool IsPath => IsDirectory || Property.Name.EndsWith("File", StringComparison.Ordinal) || Property.IsDefined(typeof(FileSettingAttribute), inherit: true);

    /// <summary>The variable in its documented form, for example <c>ARMADILLO_ARANGODB__CLUSTER__DB_SERVERS</c>.</summary>
    public string Variable
    {
        get
        {
            var names = Path.Split(ConfigurationPath.KeyDelimiter);
            names[^1] = string.Concat(names[^1].Select((c, i) => i > 0 && char.IsUpper(c) ? $"_{c}" : $"{c}"));
            return ArmadilloConfiguration.VariablePrefix + string.Join("__", names).ToUpperInvariant();
        }
    }
}

/// <summary>Every setting of every section, found by reflection.</summary>
internal sealed class ConfigurationKeys
{
    private readonly Dictionary<string, ConfigurationKey> _byName;

    public ConfigurationKeys(IReadOnlyList<RegisteredSection> sections)
    {
        All = [.. sections.SelectMany(section => GetKeys(section.TargetType, section.Path)).DistinctBy(key => key.Path)];
        Aliases = [.. sections.Select(section => section.Alias).OfType<VariableAlias>()];
        _byName = All.ToDictionary(key => Normalize(key.Path));
    }

    public IReadOnlyList<ConfigurationKey> All { get; }

    public IReadOnlyList<VariableAlias> Aliases { get; }

    /// <summary>Keys ignore case and underscores, so that variables can be written in the usual style.</summary>
    public static string Normalize(string path) => path.Replace("_", "", StringComparison.Ordinal).ToUpperInvariant();

    /// <summary>Finds the setting that a path belongs to, and the names below it.</summary>
    public (ConfigurationKey Key, string Subpath)? Find(string path)
    {
        var names = path.Split(ConfigurationPath.KeyDelimiter);
        for (var count = names.Length; count > 0; count--)
        {
            if (_byName.TryGetValue(Normalize(string.Join(ConfigurationPath.KeyDelimiter, names[..count])), out var key))
            {
                return count == names.Length || key.AllowsChildKeys ? (key, string.Join(ConfigurationPath.KeyDelimiter, names[count..])) : null;
            }
        }

        return null;
    }

    /// <summary>Returns the short variable of a setting when it has one, otherwise the regular one.</summary>
    public string GetVariableName(ConfigurationKey key) => Aliases.FirstOrDefault(alias => alias.Path == key.Path)?.Variable ?? key.Variable;

    /// <summary>Whether a section or setting of this library begins with this name.</summary>
    public bool HasSection(string name) => All.Any(key => Normalize(GetFirstSegment(key.Path)) == Normalize(name));

    /// <summary>Finds the setting with the most similar name, and whether it is so similar that a typo is likely.</summary>
    /// <remarks>A section that no section here resembles belongs to a kit that is not in use, whatever its settings are called.</remarks>
    public (ConfigurationKey Key, bool IsLikely) FindNearest(string path)
    {
        var (normalizedPath, lastSegment) = (Normalize(path), Normalize(GetLastSegment(path)));
        var nearest = All
            .Select(key => (Key: key, Distance: Math.Min(
                Math.Min(Spelling.GetEditDistance(normalizedPath, Normalize(key.Path)), Spelling.GetEditDistance(normalizedPath, Normalize(GetVariableName(key)[ArmadilloConfiguration.VariablePrefix.Length..]))),
                Spelling.GetEditDistance(lastSegment, Normalize(GetLastSegment(key.Path))) + 1)))
            .MinBy(candidate => candidate.Distance);
        return (nearest.Key, nearest.Distance <= Math.Min(2, normalizedPath.Length / 3) && !BelongsToOthers(path));
    }

    private bool BelongsToOthers(string path)
    {
        var section = Normalize(GetFirstSegment(path));
        return path.Contains(ConfigurationPath.KeyDelimiter, StringComparison.Ordinal)
            && All.Select(key => Normalize(GetFirstSegment(key.Path))).Distinct().All(known => Spelling.GetEditDistance(section, known) > Math.Min(2, section.Length / 3));
    }

    public static string GetFirstSegment(string path) => path.Split(ConfigurationPath.KeyDelimiter)[0];

    private static string GetLastSegment(string path) => path[(path.LastIndexOf(ConfigurationPath.KeyDelimiter, StringComparison.Ordinal) + 1)..];

    private static IEnumerable<ConfigurationKey> GetKeys(Type type, string path)
    {
        foreach (var property in type.GetProperties().Where(p => p.SetMethod is { IsPublic: true }))
        {
            var key = new ConfigurationKey(path.Length == 0 ? property.Name : ConfigurationPath.Combine(path, property.Name), property);
            if (!key.IsGroup)
            {
                yield return key;
            }
            else if (!key.Type.IsAssignableTo(typeof(Delegate)))
            {
                foreach (var nested in GetKeys(key.Type, key.Path))
                {
                    yield return nested;
                }
            }
        }
    }
}
