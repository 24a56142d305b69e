using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Protocols;

/// <summary>One SQL statement, command or query of a request, in terms that are the same for all servers.</summary>
/// <param name="Operation">What the statement does.</param>
public sealed record RequestStatement(StatementOperation Operation)
{
    /// <summary>The statement as the client has written it, without the values of parameters. Default: unknown.</summary>
    public string? Source { get; init; }

    /// <summary>What the statement does to each table, collection or group of keys that it names. Default: none.</summary>
    public IReadOnlyList<TableAccess> Tables { get; init; } = [];

    /// <summary>
    /// Whether <see cref="Tables"/> lacks nothing, apart from what views, triggers and foreign keys lead to. Default: no.
    /// </summary>
    public bool AreTablesComplete { get; init; }

    /// <summary>
    /// What the statement does to each whole key or routing key, which stands in <see cref="TableAccess.Table"/>. Failure points compare
    /// their names with these instead of the <see cref="Tables"/>. Default: none.
    /// </summary>
    public IReadOnlyList<TableAccess> Keys { get; init; } = [];

    /// <summary>The number of the text that it comes from, if its request has several, as a batch does. Default: 0.</summary>
    public int TextIndex { get; init; }

    /// <summary>The literals, parameters and keys, in their order. Default: none.</summary>
    public IReadOnlyList<StatementValue> Values { get; init; } = [];

    /// <summary>The routine that the statement calls, as reports name it, for example <c>settle()</c>. Default: none.</summary>
    public string? Routine { get; init; }

    /// <summary>Whether the statement is SQL, so that findings give advice for SQL. Default: no.</summary>
    public bool IsSql { get; init; }

    /// <summary>
    /// The statement with <c>?</c> in place of each value, which recordings show and compare. Default: none, so they derive it from the
    /// source of SQL, from the address of an HTTP request, or else from the name of the request.
    /// </summary>
    public string? Shape { get; init; }

    /// <summary>Whether the statement fetches further results of an earlier one, and so is no repetition. Default: no.</summary>
    public bool ContinuesCursor { get; init; }

    /// <summary>Whether it undoes a part of its transaction, which counts as a release of locks. Default: no.</summary>
    public bool RollsBackToSavepoint { get; init; }

    /// <summary>What the statement is to its connection, such as its login. Default: nothing.</summary>
    public StatementRoles Roles { get; init; }

    /// <summary>The names that its <see cref="Roles"/> refer to: a user, channels, a queue or an exchange. Default: none.</summary>
    public IReadOnlyList<string> Subjects { get; init; } = [];

    /// <summary>Whether it is a step of a distributed transaction, whose operation sweeps treat as unknown.</summary>
    internal bool IsXa { get; init; }

    /// <summary>Whether a recording has found that it writes no lasting data, although its text alone does not show that.</summary>
    internal bool IsReadOnly { get; init; }

    internal bool ControlsTransaction =>
        IsXa || Operation is StatementOperation.Begin or StatementOperation.Commit or StatementOperation.Rollback;

    /// <summary>Its dialect, if it is SQL.</summary>
    internal SqlDialect Dialect { get; init; } = SqlDialect.DollarQuotes;

    /// <summary>Whether its words without quotes are known to be keywords and names, so that none is a secret.</summary>
    internal bool HasOnlyQuotedStrings { get; init; }

    /// <summary>The values of the inserts within its comments and strings, such as the body of a <c>DO</c>. They may be secrets.</summary>
    internal IReadOnlyList<StatementValue> EmbeddedValues { get; init; } = [];

    /// <summary>What a narrow report shows: the statement without comments and long lists of columns. Only SQL has one.</summary>
    internal string? Outline { get; init; }
}
