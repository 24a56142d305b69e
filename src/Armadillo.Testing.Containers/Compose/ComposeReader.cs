using System.Globalization;

namespace Armadillo.Testing.Containers.Compose;

/// <summary>Reads the values of compose files as what their keys need, and reports others.</summary>
internal sealed class ComposeReader(ComposeProblems problems, IReadOnlyCollection<string> ignoredKeys)
{
    /// <summary>Whether the tests do not need a key.</summary>
    internal bool IsIgnored(string key) => ignoredKeys.Contains(key);

    internal void AddProblem(ComposeNode node, string text) => problems.Add(node, text);

    /// <summary>Reports an unsupported key, because ignoring it would not give the topology that the file describes.</summary>
    internal void AddUnsupportedKey(ComposeNode key, string parent)
    {
        if (!IsIgnored(key.Text))
        {
            AddProblem(key, $"'{key}' of {parent} is not supported. If the tests do not need it, add it to {nameof(ComposeSpec)}.{nameof(ComposeSpec.IgnoredKeys)}.");
        }
    }

    /// <summary>Reads the entries of a mapping whose keys the format defines. Those that begin with <c>x-</c> are extensions and are skipped.</summary>
    internal IEnumerable<(string Key, ComposeNode KeyNode, ComposeNode Value)> ReadEntries(ComposeNode node, string description) =>
        ReadNamedEntries(node, description).Where(entry => !entry.Key.StartsWith("x-", StringComparison.Ordinal));

    /// <summary>Reads the entries of a mapping whose keys are names that the author of the file has chosen.</summary>
    internal IEnumerable<(string Key, ComposeNode KeyNode, ComposeNode Value)> ReadNamedEntries(ComposeNode node, string description)
    {
        if (node.Kind == ComposeKind.Mapping)
        {
            return node.Entries.Where(entry => entry.Value.Tag != ComposeNode.ResetTag).Select(entry => (entry.Key.Text, entry.Key, entry.Value));
        }

        if (!node.IsNull)
        {
            AddProblem(node, $"{description} must be a mapping.");
        }

        return [];
    }

    /// <summary>Reads a text. Numbers must be in quotes, because their text may not be what is in the file.</summary>
    internal string ReadString(ComposeNode node, string description = "the value")
    {
        if (node.Kind != ComposeKind.String)
        {
            AddProblem(node, node.IsScalar ? $"{description} must be a text; write it in quotes: \"{node.Text}\"." : $"{description} must be a text.");
        }

        return node.Text;
    }

    /// <summary>Reads a text or number.</summary>
    internal string ReadText(ComposeNode node, string description = "the value")
    {
        if (!node.IsScalar)
        {
            AddProblem(node, $"{description} must be a single value.");
        }

        return node.Text;
    }

    /// <summary>Reads a path. The home directory may be written as <c>~</c>.</summary>
    internal string ReadPath(ComposeNode node) => GetFullPath(node, ReadString(node, "a path"));

    internal static string GetFullPath(ComposeNode node, string path) => ComposeText.GetFullPath(path, node.Source.Directory);

    /// <summary>Reads the items of a list.</summary>
    internal IReadOnlyList<ComposeNode> ReadItems(ComposeNode node, string description)
    {
        if (node.Kind != ComposeKind.List)
        {
            AddProblem(node, $"{description} must be a list.");
        }

        return node.Items;
    }

    /// <summary>Reads a list of texts.</summary>
    internal IReadOnlyList<string> ReadStrings(ComposeNode node, string description) => [.. ReadItems(node, description).Select(item => ReadString(item, $"an item of {description}"))];

    /// <summary>Reads a text or a list of texts.</summary>
    internal IReadOnlyList<string> ReadOneOrMore(ComposeNode node, string description) => node.IsScalar ? [ReadString(node, description)] : node.IsNull ? [] : ReadStrings(node, description);

    /// <summary>Reads a command: a list of words, or a line that is split into words. <see langword="null"/> when there is none.</summary>
    internal IReadOnlyList<string>? ReadCommand(ComposeNode node, string description) =>
        node.IsNull ? null : node.IsScalar ? Parse(ReadString(node, description), node, ComposeCommand.Split) ?? [] : ReadStrings(node, description);

    internal TimeSpan ReadDuration(ComposeNode node) => Parse(ReadString(node, "a duration"), node, ComposeText.ParseDuration);

    internal long ReadByteCount(ComposeNode node) => Parse(ReadText(node), node, ComposeText.ParseBytes);

    internal long ReadInteger(ComposeNode node) => Parse(ReadText(node), node, static text => long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
        ? number : throw new FormatException($"'{text}' is not a whole number"));

    internal int ReadInt32(ComposeNode node) => (int)Math.Clamp(ReadInteger(node), int.MinValue, int.MaxValue);

    internal double ReadDouble(ComposeNode node) => Parse(ReadText(node), node, static text => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        ? number : throw new FormatException($"'{text}' is not a number such as 0.5"));

    internal bool ReadBoolean(ComposeNode node) => Parse(ReadText(node), node, static text => text.ToLowerInvariant() switch
    {
        "true" or "yes" or "y" or "on" or "1" => true,
        "false" or "no" or "n" or "off" or "0" => false,
        _ => throw new FormatException($"'{text}' is neither true nor false"),
    });

    /// <summary>Reads variables. One without a value gets that of the environment, or is left out.</summary>
    internal Dictionary<string, string> ReadVariables(ComposeNode node, string description) => ReadPairs(node, description, node.Source.Variables.Find);

    /// <summary>Reads names and values. One without a value is empty.</summary>
    internal Dictionary<string, string> ReadLabels(ComposeNode node, string description) => ReadPairs(node, description, static _ => "");

    /// <summary>Reads the variables in one or more files, each a path or a mapping with <c>path</c>, <c>required</c> and <c>format</c>.</summary>
    internal IEnumerable<KeyValuePair<string, string>> ReadVariableFiles(ComposeNode value)
    {
        foreach (var node in value.Kind == ComposeKind.List ? value.Items : [value])
        {
            var path = ReadPath(node.Find("path") ?? node);
            if (!File.Exists(path))
            {
                if (node.Find("required") is not { } required || ReadBoolean(required))
                {
                    AddProblem(node, $"there is no file '{path}'.");
                }

                continue;
            }

            foreach (var variable in ComposeVariables.ReadFile(path, isRaw: node.Find("format")?.Text == "raw", node.Source.Variables.Find, problems))
            {
                yield return variable;
            }
        }
    }

    /// <summary>Reads names and values from a mapping or a list of <c>NAME=value</c>. The last value of a name counts.</summary>
    private Dictionary<string, string> ReadPairs(ComposeNode node, string description, Func<string, string?> getMissingValue)
    {
        var pairs = new Dictionary<string, string>(StringComparer.Ordinal);
        if (node.IsScalar)
        {
            AddProblem(node, $"{description} must be a mapping or a list.");
        }

        if (node.Kind == ComposeKind.List)
        {
            _ = ReadStrings(node, description);
        }

        if (!node.IsScalar)
        {
            foreach (var (name, _, value) in ReadNamedEntries(ComposeMerge.ToMapping(node), description))
            {
                if ((value.IsNull ? getMissingValue(name) : ReadText(value, $"'{name}' of {description}")) is { } text)
                {
                    pairs[name] = text;
                }
            }
        }

        return pairs;
    }

    private T Parse<T>(string text, ComposeNode node, Func<string, T> parse)
    {
        try
        {
            return node.IsScalar ? parse(text) : default!;
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            AddProblem(node, e.Message.TrimEnd('.') + ".");
            return default!;
        }
    }
}
