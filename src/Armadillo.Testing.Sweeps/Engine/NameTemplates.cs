using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// Gives requests with random identifiers the same name in every run. A reader replaces only what it can recognize by its characters.
/// The rest shows when two runs of the same action differ in one part of a name.
/// </summary>
internal sealed partial class NameTemplates
{
    /// <summary>Shorter parts that differ are words, such as the names of two tables.</summary>
    private const int MinIdentifierLength = 8;

    private const int MinPrefixLength = 3;

    private readonly HashSet<(string Server, string Name)> _fixedNames = [];
    private readonly List<(string Server, string Name, Regex Expression)> _templates = [];

    /// <summary>Hides the secrets in a name, which a reader has rewritten so that no later mask would recognize them.</summary>
    public Func<string, string> HideSecrets { get; set; } = name => name;

    /// <summary>Compares the requests of two runs.</summary>
    /// <returns>Whether names of these runs turn out to be random.</returns>
    public bool Learn(IEnumerable<RequestPattern> first, IEnumerable<RequestPattern> second)
    {
        var (one, other) = (ListNames(first), ListNames(second));
        foreach (var (server, name) in one.Intersect(other))
        {
            // The reader may have recognized both identifiers, and miss a part of the next.
            _fixedNames.Add((server, name));
            Add(server, name);
        }

        var hasLearned = false;
        var unmatched = other.Except(one).ToList();
        foreach (var (server, name) in one.Except(other))
        {
            var index = unmatched.FindIndex(candidate => candidate.Server == server && Merge(name, candidate.Name) is not null);
            if (index >= 0)
            {
                Add(server, Merge(name, unmatched[index].Name)!);
                unmatched.RemoveAt(index);
                hasLearned = true;
            }
        }

        return hasLearned;
    }

    public RequestPattern Apply(RequestPattern pattern)
    {
        if (HideSecrets(pattern.Name) is var hidden && hidden != pattern.Name)
        {
            pattern = new RequestPattern(pattern.Server, hidden, pattern.Pattern.Replace(pattern.Name, hidden, StringComparison.Ordinal));
        }

        if (_fixedNames.Contains((pattern.Server, pattern.Name)))
        {
            return pattern;
        }

        foreach (var (server, name, expression) in _templates)
        {
            if (server == pattern.Server && expression.IsMatch(pattern.Name))
            {
                return new RequestPattern(server, name, pattern.Pattern.Replace(pattern.Name, name, StringComparison.Ordinal));
            }
        }

        return pattern;
    }

    private static List<(string Server, string Name)> ListNames(IEnumerable<RequestPattern> patterns) =>
        [.. patterns.Select(pattern => (pattern.Server, pattern.Name)).Distinct()];

    /// <returns>Null when the names differ in more than identifiers.</returns>
    private static string? Merge(string one, string other)
    {
        var (parts, otherParts) = (Separator().Split(one), Separator().Split(other));
        if (parts.Length != otherParts.Length || parts[0] != otherParts[0])
        {
            return null;
        }

        for (var index = 1; index < parts.Length; index++)
        {
            if (parts[index] == otherParts[index])
            {
                continue;
            }

            if (!MayBeRandom(parts[index]) || !MayBeRandom(otherParts[index]))
            {
                return null;
            }

            var common = parts[index].AsSpan(0, parts[index].AsSpan().CommonPrefixLength(otherParts[index]));
            var prefix = common[..(common.LastIndexOfAny('_', '-') + 1)];
            parts[index] = prefix.Length >= MinPrefixLength && !prefix.Contains('*') ? $"{prefix}*" : "*";
        }

        return string.Concat(parts);
    }

    private static bool MayBeRandom(string part) => part.Length >= MinIdentifierLength || part.Contains('*', StringComparison.Ordinal);

    private void Add(string server, string name)
    {
        if (name.Contains('*', StringComparison.Ordinal) && !_templates.Exists(known => known.Server == server && known.Name == name))
        {
            // A plain word, as in /orders/open beside /orders/*, is another request.
            var identifier = $@"(?:[\w-]*\*[\w*-]*|(?=[a-z_-]*[A-Z0-9])[\w-]{{{MinIdentifierLength},}})";
            var expression = string.Join(identifier, name.Split('*').Select(Regex.Escape));
            _templates.Add((server, name, new Regex($"^{expression}$", RegexOptions.CultureInvariant)));
        }
    }

    [GeneratedRegex(@"([^\w*-]+)")]
    private static partial Regex Separator();
}
