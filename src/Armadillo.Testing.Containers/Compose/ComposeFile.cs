using System.Globalization;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Armadillo.Testing.Containers.Compose;

/// <summary>Reads one file into values with their lines. Replaces variables and resolves anchors and merge keys.</summary>
internal sealed class ComposeFile(ComposeSource source, ComposeProblems problems)
{
    private const string MergeKey = "<<";

    /// <summary>Aliases share their value, but what merges or compares two values visits it once for each alias.</summary>
    private const int MaxValues = 1_000_000;

    /// <summary>The result for each node; null while it is being converted.</summary>
    private readonly Dictionary<YamlNode, ComposeNode?> _converted = new(ReferenceEqualityComparer.Instance);

    /// <summary>The number of values in each result, with its aliases expanded.</summary>
    private readonly Dictionary<ComposeNode, long> _valueCounts = new(ReferenceEqualityComparer.Instance);

    /// <summary>What the next node is to the list or mapping around it.</summary>
    private enum Place
    {
        Item,

        Key,

        Value,
    }

    /// <summary>Returns the documents of the file.</summary>
    /// <exception cref="SpecException">It cannot be read, or is not YAML.</exception>
    internal IReadOnlyList<ComposeNode> Load()
    {
        var text = ComposeText.ReadFile(source.File);
        var parser = new Parser(new StringReader(text));
        var stream = new YamlStream();
        try
        {
            ThrowIfKeyIsNoScalar(parser);
            stream.Load(new Parser(new StringReader(text)));
        }
        catch (YamlException e)
        {
            throw problems.CreateException(source.File, (int)e.Start.Line, (e.InnerException?.Message ?? e.Message).TrimEnd('.') + ".", e);
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException)
        {
            // The parser of the package fails this way when a bracket is not closed.
            throw problems.CreateException(source.File, (int)(parser.Current?.End.Line ?? 1), "this is not YAML: a bracket or brace is not closed.", e);
        }

        return [.. stream.Documents.Select(document => Convert(document.RootNode)).Where(node => !node.IsNull)];
    }

    /// <summary>The package computes the hash code of each key while it loads, and expands all aliases in the key for that.</summary>
    private void ThrowIfKeyIsNoScalar(Parser parser)
    {
        var scalarAnchors = new HashSet<AnchorName>();
        var (place, outerPlaces) = (Place.Item, new Stack<Place>());
        while (parser.MoveNext())
        {
            var current = parser.Current!;
            if (current is MappingEnd or SequenceEnd)
            {
                place = outerPlaces.Pop();
            }
            else if (current is NodeEvent or AnchorAlias)
            {
                var isScalar = current is Scalar || (current is AnchorAlias alias && scalarAnchors.Contains(alias.Value));
                if (place == Place.Key && !isScalar)
                {
                    throw problems.CreateException(source.File, (int)current.Start.Line, "the key is not a text; write it in quotes.");
                }

                if (current is NodeEvent { Anchor: { IsEmpty: false } anchor })
                {
                    _ = isScalar ? scalarAnchors.Add(anchor) : scalarAnchors.Remove(anchor);
                }

                place = place switch { Place.Key => Place.Value, Place.Value => Place.Key, _ => Place.Item };
                if (current is MappingStart or SequenceStart)
                {
                    outerPlaces.Push(place);
                    place = current is MappingStart ? Place.Key : Place.Item;
                }
            }
        }
    }

    private ComposeNode Convert(YamlNode node)
    {
        if (!_converted.TryAdd(node, null))
        {
            return _converted[node] ?? throw problems.CreateException(source.File, (int)node.Start.Line, "the anchor contains itself.");
        }

        var result = node switch
        {
            YamlMappingNode mapping => Create(node, ComposeKind.Mapping) with { Entries = ConvertEntries(mapping) },
            YamlSequenceNode sequence => Create(node, ComposeKind.List) with { Items = [.. sequence.Children.Select(Convert)] },
            _ => ConvertScalar((YamlScalarNode)node),
        };
        if (node.Tag is { IsEmpty: false, IsNonSpecific: false, Value: ComposeNode.ResetTag or ComposeNode.OverrideTag })
        {
            result = result with { Tag = node.Tag.Value };
        }

        _valueCounts[result] = 1 + result.Items.Sum(item => _valueCounts[item]) + result.Entries.Sum(entry => _valueCounts[entry.Value]);
        if (_valueCounts[result] > MaxValues)
        {
            throw problems.CreateException(result, string.Create(
                CultureInfo.InvariantCulture, $"this has more than {MaxValues:N0} values when its aliases are expanded."));
        }

        return _converted[node] = result;
    }

    private ComposeNode Create(YamlNode node, ComposeKind kind) => new(source, (int)node.Start.Line, kind);

    /// <summary>Own keys win over merged ones, and earlier merged mappings over later ones.</summary>
    private List<(ComposeNode Key, ComposeNode Value)> ConvertEntries(YamlMappingNode mapping)
    {
        var entries = mapping.Children.Where(pair => !IsMergeKey(pair.Key)).Select(pair => (ConvertKey(pair.Key), Convert(pair.Value))).ToList();
        var keys = entries.Select(entry => entry.Item1.Text).ToHashSet();
        foreach (var merged in mapping.Children.Where(pair => IsMergeKey(pair.Key)).SelectMany(pair => pair.Value is YamlSequenceNode mappings ? mappings.Children : [pair.Value]))
        {
            if (merged is not YamlMappingNode)
            {
                problems.Add(source.File, (int)merged.Start.Line, "<< merges mappings; this is none.");
                continue;
            }

            entries.AddRange(Convert(merged).Entries.Where(entry => keys.Add(entry.Key.Text)));
        }

        return entries;

        static bool IsMergeKey(YamlNode key) => key is YamlScalarNode { Value: MergeKey, Style: ScalarStyle.Plain };
    }

    private ComposeNode ConvertKey(YamlNode node)
    {
        if (node is not YamlScalarNode { Value: { } text } scalar || (scalar.Style == ScalarStyle.Plain && ComposeScalar.Resolve(text).Kind != ComposeKind.String))
        {
            problems.Add(source.File, (int)node.Start.Line, $"the key {node} is not a text; write it in quotes.");
            return Create(node, ComposeKind.String) with { Text = node.ToString() };
        }

        return Create(node, ComposeKind.String) with { Text = text };
    }

    private ComposeNode ConvertScalar(YamlScalarNode node)
    {
        var (kind, text) = node.Style == ScalarStyle.Plain && node.Tag.IsEmpty ? ComposeScalar.Resolve(node.Value ?? "") : (ComposeKind.String, node.Value ?? "");
        if (kind == ComposeKind.String && text.Contains('$', StringComparison.Ordinal))
        {
            try
            {
                text = ComposeText.Interpolate(text, source.Variables.Find);
            }
            catch (FormatException e)
            {
                problems.Add(source.File, (int)node.Start.Line, e.Message.TrimEnd('.') + ".");
            }
        }

        return Create(node, kind) with { Text = text };
    }
}
