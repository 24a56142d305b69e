using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>An error that a failure point injects. See https://www.postgresql.org/docs/current/protocol-error-fields.html.</summary>
/// <param name="name">What messages call it.</param>
/// <param name="sqlState">Its code.</param>
/// <param name="getMessage">Returns its message at a statement.</param>
internal sealed partial class PostgresError(string name, string sqlState, Func<RequestStatement, string> getMessage) : ServerError(name)
{
    /// <summary>A pattern for the comments and white space before a statement.</summary>
    public const string StatementStart = @"^(?>\s|/\*[\s\S]*?\*/|--[^\n]*\n)*";

    public override string ServerKind => "PostgreSQL";

    public string? Detail { get; init; }

    public string? Hint { get; init; }

    public string? Constraint { get; init; }

    /// <summary>Whether a plain query can get it. Default: yes.</summary>
    public bool AffectsReads { get; init; } = true;

    /// <summary>Whether a commit can get it. Default: yes.</summary>
    public bool AffectsCommits { get; init; } = true;

    /// <summary>Whether only a commit, or a statement that stores a row and does not skip duplicates, can get it. Default: no.</summary>
    public bool NeedsDuplicate { get; init; }

    /// <summary>Whether it is the error of a read-only session, so that the server can decide who gets it. Default: no.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>The server has these only as the last message of a connection: shutdowns, and timeouts of whole sessions.</summary>
    public bool IsFatal => sqlState is "57P01" or "57P02" or "57P03" or "57P04" or "57P05" or "25P03" or "25P04" or "53300";

    public override bool BelongsTo(IWireProtocol? protocol) => protocol is PostgresProtocol;

    /// <summary>A read-only session refuses a statement before it runs, and a write ends before it returns its first row.</summary>
    public override ServerError? AfterRows(int count) =>
        AffectsReads && RefusedRoles == StatementRoles.None ? new LateError(this, count) : null;

    public override string? FindReasonToIgnore(ErrorSite site)
    {
        // The status is that before the request, so it holds for the first statement only.
        var status = site.Indexes[0] == 0 && site.Reader is PostgresReader reader ? reader.TransactionStatus : 'T';
        return site.Statement.Operation switch
        {
            _ when site.Statement.Roles == StatementRoles.Login => null,
            _ when RefusedRoles == StatementRoles.Login => $"only a login gets '{this}', and this connection was open already",
            _ when IsFatal => null,
            _ when status == 'E' => "its transaction had failed before",
            StatementOperation.Begin or StatementOperation.Rollback => "PostgreSQL does not fail at that statement",
            _ when IsReadOnly && site.Statement.RollsBackToSavepoint => "a read-only session can roll back",
            _ when IsReadOnly && ReadOnlyTrial.IsNeededFor(site.Statement) => null,
            StatementOperation.Commit when status == 'I' => "there was no transaction to commit",
            StatementOperation.Commit when !AffectsCommits => $"PostgreSQL never responds to a commit with '{this}'",
            StatementOperation.Read when !AffectsReads => $"PostgreSQL never responds to a read with '{this}'",
            _ when NeedsDuplicate && !CanFailAtDuplicate(site.Statement) => $"PostgreSQL never responds to it with '{this}'",
            _ => null,
        };
    }

    public override ErrorInjection Inject(ErrorSite site)
    {
        var statement = site.Statement;
        if (statement.Roles == StatementRoles.Login)
        {
            return ErrorInjection.CreateImmediate(substitute: default, Compose(statement, "FATAL", origin: []), endsConnection: true);
        }

        if (IsReadOnly && ReadOnlyTrial.TryCreate(site) is { } trial)
        {
            return trial;
        }

        var lookup = Constraint is null ? null : ViolatedTable.WriteLookup(statement, Constraint);
        return PostgresInjection.Create(site, lookup, origin => Compose(statement, IsFatal ? "FATAL" : "ERROR", origin), IsFatal);
    }

    [GeneratedRegex(@"\bON\s+CONFLICT\s+DO\s+NOTHING\b", RegexOptions.IgnoreCase)]
    private static partial Regex SkipsDuplicates();

    private static bool CanFailAtDuplicate(RequestStatement statement) =>
        statement.Operation is StatementOperation.Unknown or StatementOperation.Commit
        || (statement.Tables.Any(access => access.Kind is not (TableAccessKind.Read or TableAccessKind.Delete))
            && !SkipsDuplicates().IsMatch(statement.Source ?? ""));

    /// <param name="statement">The statement.</param>
    /// <param name="severity">The severity.</param>
    /// <param name="origin">The fields of the server's error that this one replaces.</param>
    internal byte[] Compose(RequestStatement statement, string severity, ReadOnlySpan<byte> origin)
    {
        (char Type, string? Value)[] fields =
        [
            ('S', severity), ('V', severity), ('C', sqlState), ('M', getMessage(statement)), ('D', Detail), ('H', Hint),
            ('s', WireMessages.FindField(origin, 's')), ('t', WireMessages.FindField(origin, 't')), ('n', Constraint),
        ];
        var body = new StringBuilder();
        foreach (var (type, value) in fields.Where(field => !string.IsNullOrEmpty(field.Value)))
        {
            body.Append(type).Append(value).Append('\0');
        }

        return WireMessages.Compose('E', body.Append('\0').ToString());
    }
}
