using System.Collections.Immutable;

namespace Armadillo.Testing.Sweeps.Tests.Simulation;

/// <summary>Lists the results of all interleavings of simulated actions, without the code of the sweeps.</summary>
internal static class BruteForce
{
    public static string Format(IEnumerable<KeyValuePair<string, string>> tables) => string.Join("; ", tables);

    public static HashSet<string> ListResults(IReadOnlyList<Statement[][]> actions, int maxPreemptions)
    {
        var results = new HashSet<string>();
        var none = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);
        Visit(
            [.. actions.Select(action => new Position(0, [.. action[0]], none, none))],
            ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal),
            locks: [],
            current: -1,
            maxPreemptions);
        return results;

        void Visit(
            ImmutableList<Position> positions, ImmutableSortedDictionary<string, string> tables, ImmutableHashSet<string> locks,
            int current, int budget)
        {
            var moves = positions.Index().SelectMany(action => action.Item.Open.Select(statement => (action.Index, Statement: statement)))
                .Where(move => move.Statement.Verb != Verb.Lock || !locks.Contains(move.Statement.Table)).ToList();
            if (moves.Count == 0)
            {
                results.Add(Format(tables));
            }

            foreach (var (action, statement) in moves)
            {
                var cost = action != current && moves.Exists(move => move.Index == current) ? 1 : 0;
                if (cost > budget)
                {
                    continue;
                }

                var position = positions[action] with { Open = positions[action].Open.Remove(statement) };
                var (nextTables, nextLocks) = (tables, locks);
                switch (statement.Verb)
                {
                    case Verb.Read:
                        position =
                            position with { Read = position.Read.Add($"{statement.Table}={tables.GetValueOrDefault(statement.Table)}") };
                        break;
                    case Verb.Write:
                        nextTables = tables.SetItem(statement.Table, $"{action}({string.Join(',', position.Known)})");
                        break;
                    default:
                        nextLocks = statement.Verb == Verb.Lock ? locks.Add(statement.Table) : locks.Remove(statement.Table);
                        break;
                }

                if (position.Open.IsEmpty)
                {
                    var stage = position.Stage + 1;
                    position = new Position(stage, [.. actions[action].ElementAtOrDefault(stage) ?? []], position.Read, position.Read);
                    nextTables = position.Open.IsEmpty ? nextTables.SetItem($"told {action}", string.Join(',', position.Read)) : nextTables;
                }

                Visit(positions.SetItem(action, position), nextTables, nextLocks, action, budget - cost);
            }
        }
    }

    /// <param name="Stage">The stage that an action is in.</param>
    /// <param name="Open">Its statements that have not run.</param>
    /// <param name="Known">What it had read when the stage began.</param>
    /// <param name="Read">What it has read so far.</param>
    private sealed record Position(
        int Stage, ImmutableList<Statement> Open, ImmutableSortedSet<string> Known, ImmutableSortedSet<string> Read);
}
