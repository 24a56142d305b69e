namespace Armadillo.Testing.Protocols;

/// <summary>
/// Collects the names in SQL statements. Every word counts as read: one that is no table conflicts with nothing, so only the targets of
/// writes must be parsed.
/// </summary>
internal sealed class SqlFootprint
{
    /// <summary>Stands for the locks that belong to no table, and for sequences.</summary>
    public const string SharedState = "(locks and sequences)";

    private const int MaxNames = 2000;

    private readonly HashSet<string> _reads = [];
    private readonly HashSet<string> _writes = [];

    public bool IsComplete { get; set; } = true;

    public SqlEffects Effects { get; } = new();

    public void Add(List<string> tokens, StatementOperation operation)
    {
        IsComplete &= operation != StatementOperation.Unknown && !SqlSummary.HasCall(tokens) && _reads.Count < MaxNames;
        for (var index = 0; index < tokens.Count && _reads.Count < MaxNames; index++)
        {
            if (!SqlTokens.IsName(tokens[index]))
            {
                continue;
            }

            var word = Normalize(tokens[index]);
            _reads.Add(word);
            if (SqlFunctions.IsLock(word) || word == "nextval")
            {
                _writes.Add(SharedState);
            }
            else if (operation == StatementOperation.Lock && word is "from" or "join")
            {
                AddTargets(SqlSummary.FindTable(tokens, index) is { } locked ? [locked] : []);
            }
        }

        if (operation != StatementOperation.Read)
        {
            AddWrites(tokens);
        }

        // LOCK and UNLOCK have lists, and a rollback to a savepoint undoes earlier statements.
        IsComplete &= operation != StatementOperation.Lock || Normalize(tokens[0]) is "select" or "with";
    }

    public void Add(SqlFootprint other)
    {
        Effects.Add(other.Effects);
        IsComplete &= other.IsComplete && _reads.Count < MaxNames;
        if (_reads.Count < MaxNames)
        {
            _reads.UnionWith(other._reads);
            _writes.UnionWith(other._writes);
        }
    }

    public RequestFootprint ToFootprint(bool takesSnapshot) =>
        new([.. _reads], [.. _writes]) { IsComplete = IsComplete, DependsOnSchema = true, MayReadEverything = takesSnapshot };

    private static string Normalize(string token) => token.TrimStart('"').ToLowerInvariant();

    /// <summary>One dialect updates and deletes from a join.</summary>
    private static bool HasSeveralTargets(List<string> tokens, int verb) => tokens.Skip(verb).Select(Normalize)
        .TakeWhile(word => word is not ("set" or "where" or "returning")).Any(word => word is "," or "join");

    private void AddWrites(List<string> tokens)
    {
        foreach (var write in SqlWrite.FindAll(tokens).Values)
        {
            AddTargets(write.Tables);
            IsComplete = IsComplete && (write.Verb is not ("UPDATE" or "DELETE") || !HasSeveralTargets(tokens, write.Position));
        }
    }

    private void AddTargets(IReadOnlyList<string> tables)
    {
        IsComplete &= tables.Count > 0;
        _writes.UnionWith(tables.Select(Normalize));
    }
}
