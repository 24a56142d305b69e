using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Protocols.Injection;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.Recordings;

/// <summary>Lists the tables of one server, which clients reach through some instances.</summary>
/// <param name="Servers">The names of these instances.</param>
/// <param name="ListAsync">Gets the databases that are known to be in use, and returns the names that a selection can have.</param>
internal sealed record TableProbe(
    IReadOnlyList<string> Servers, Func<IReadOnlyCollection<string>, CancellationToken, Task<IEnumerable<string>>> ListAsync)
{
    /// <summary>Whether the first write creates a table, so that a missing one may be just what a test asserts.</summary>
    public bool CreatesAtFirstWrite { get; init; }
}

/// <summary>Gives the core the table probes of one kit.</summary>
internal sealed record KitTableProbes(Func<IEnumerable<TableProbe>> Create);

/// <summary>
/// Finds the names in a selection that no statement can have. It asks the servers only about a name that the recording lacks.
/// </summary>
internal sealed class TableCatalog
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(10);

    private readonly Lazy<List<string>?> _names;

    /// <summary>Whether the names are all that a statement to the recorded servers can have. Keys and queues are not listed.</summary>
    private readonly bool _isComplete;

    /// <param name="probes">The probes of the topology.</param>
    /// <param name="databases">The databases in use, by the name of each recorded server with a kit's protocol.</param>
    public TableCatalog(IEnumerable<TableProbe> probes, IReadOnlyDictionary<string, HashSet<string>> databases)
    {
        var used = probes.Where(probe => probe.Servers.Any(databases.ContainsKey)).ToList();
        _isComplete = used.Count > 0 && databases.Keys.All(
            server => used.Exists(probe => !probe.CreatesAtFirstWrite && probe.Servers.Contains(server)));
        _names = new(() => Task.Run(() => ListAsync(used, databases)).GetAwaiter().GetResult());
    }

    public IEnumerable<Doubt> FindMissing(Requests requests, List<SentRequest> entries)
    {
        foreach (var pattern in requests.Tables.Where(pattern => !entries.Exists(entry => entry.Uses(pattern))))
        {
            var byText = $"select Requests.Containing(\"{pattern.PlainName.Trim('*')}\")";
            var names = _names.Value;
            if (names is null && _isComplete)
            {
                yield return new Doubt(
                    $"The selection '{requests}' matches nothing, and the server does not say whether a table is named '{pattern}'.",
                    $"Assert while the server responds, or {byText}.");
            }

            if (names is null || names.Exists(pattern.IsNameOfTable))
            {
                continue;
            }

            var used = entries.SelectMany(entry => entry.Statement.Keys.Count == 0 ? entry.Statement.Tables : []).Select(use => use.Table);
            var similar = FindSimilar(pattern, _isComplete ? used.Concat(names) : used);
            if (_isComplete || similar is not null)
            {
                yield return new Doubt(
                    $"The selection '{requests}' can match nothing, because no table or collection is named '{pattern}'.",
                    (similar is null ? "Correct the name." : $"Write \"{similar}\" if you mean that one.")
                        + $" For one that does not exist, {byText}.");
            }
        }
    }

    private static string? FindSimilar(NamePattern pattern, IEnumerable<string> names)
    {
        var wanted = pattern.PlainName.ToUpperInvariant();
        var maxDistance = Math.Min(2, wanted.Length / 3);
        return names.Distinct().Where(name => WithoutLetters(name) == WithoutLetters(wanted))
            .FirstOrDefault(name => Spelling.GetEditDistance(name.ToUpperInvariant(), wanted) <= maxDistance);

        // Neither a key such as order:* nor the next version of a collection is a misspelling.
        static string WithoutLetters(string name) => string.Concat(name.Where(symbol => !char.IsLetter(symbol) && symbol != '_'));
    }

    /// <returns>Null if a server does not respond, as after a fault of the test.</returns>
    private static async Task<List<string>?> ListAsync(List<TableProbe> probes, IReadOnlyDictionary<string, HashSet<string>> databases)
    {
        LibraryWork.Enter();
        using var timeout = new CancellationTokenSource(_timeout, TimeProvider.System);
        try
        {
            var lists = probes.Select(probe => probe.ListAsync(
                probe.Servers.SelectMany(server => databases.GetValueOrDefault(server) ?? []).ToHashSet(), timeout.Token));
            return [.. (await Task.WhenAll(lists).ConfigureAwait(false)).SelectMany(names => names)];
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }
}
