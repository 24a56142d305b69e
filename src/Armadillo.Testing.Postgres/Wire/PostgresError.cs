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

    /// <summary>The server has these only as the last message of a connection: shutdowns, and timeouts of whole sessions.</summary>
    private bool IsFatal => sqlState is "57P01" or "57P02" or "57P03" or "57P04" or "57P05" or "25P03" or "25P04" or "53300";

    public override bool BelongsTo(IWireProtocol? protocol) => protocol is PostgresProtocol;

    public override string? FindReasonToIgnore(ErrorSite site)
    {
        // The status is that before the request, so it holds for the first statement only.
        var status = site.Indexes[0] == 0 && site.Reader is PostgresReader reader ? reader.TransactionStatus : 'T';
        return site.Statement.Operation switch
        {
            _ when IsFatal => null,
            _ when status == 'E' => "its transaction had failed before",
            StatementOperation.Begin or StatementOperation.Rollback => "PostgreSQL does not fail at that statement",
            StatementOperation.Commit when status == 'I' => "there was no transaction to commit",
            StatementOperation.Commit when !AffectsCommits => $"PostgreSQL never responds to a commit with '{this}'",
            StatementOperation.Read when !AffectsReads => $"PostgreSQL never responds to a read with '{this}'",
            _ when NeedsDuplicate && !CanFailAtDuplicate(site.Statement) => $"PostgreSQL never responds to it with '{this}'",
            _ => null,
        };
    }

    public override ErrorInjection Inject(ErrorSite site)
    {
        var severity = IsFatal ? "FATAL" : "ERROR";
        (char Type, string? Value)[] fields =
        [
            ('S', severity), ('V', severity), ('C', sqlState), ('M', getMessage(site.Statement)), ('D', Detail), ('H', Hint),
            ('t', Constraint is null ? null : FindWrittenTable(site.Statement)), ('n', Constraint),
        ];
        var body = new StringBuilder();
        foreach (var (type, value) in fields.Where(field => field.Value is not null))
        {
            body.Append(type).Append(value).Append('\0');
        }

        return PostgresInjection.Create(site, WireMessages.Compose('E', body.Append('\0').ToString()), endsConnection: IsFatal);
    }

    [GeneratedRegex(@"\bON\s+CONFLICT\s+DO\s+NOTHING\b", RegexOptions.IgnoreCase)]
    private static partial Regex SkipsDuplicates();

    private static bool CanFailAtDuplicate(RequestStatement statement) =>
        statement.Operation is StatementOperation.Unknown or StatementOperation.Commit
        || (statement.Tables.Any(access => access.Kind is not (TableAccessKind.Read or TableAccessKind.Delete))
            && !SkipsDuplicates().IsMatch(statement.Source ?? ""));

    /// <summary>The server folds a name without quotes to lower case.</summary>
    private static string? FindWrittenTable(RequestStatement statement)
    {
        if (statement.Tables.FirstOrDefault(access => access.Kind != TableAccessKind.Read)?.Table is not { } table)
        {
            return null;
        }

        return statement.Source?.Contains($"\"{table}\"", StringComparison.Ordinal) == true ? table : table.ToLowerInvariant();
    }
}
