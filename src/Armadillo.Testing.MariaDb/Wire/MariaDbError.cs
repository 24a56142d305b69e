using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>An error that a failure point injects. See https://mariadb.com/kb/en/err_packet/.</summary>
/// <param name="name">What messages call it.</param>
/// <param name="number">Its number.</param>
/// <param name="sqlState">Its SQLSTATE.</param>
/// <param name="getMessage">Returns its message at a statement.</param>
internal sealed partial class MariaDbError(string name, int number, string sqlState, Func<ErrorSite, string> getMessage) : ServerError(name)
{
    /// <summary>A pattern for the comments and white space before a statement.</summary>
    public const string StatementStart = @"^(?>\s|/\*[\s\S]*?\*/|--[^\n]*\n)*";

    public override string ServerKind => "MariaDB and MySQL";

    /// <summary>Whether a plain query can get it. Default: yes.</summary>
    public bool AffectsReads { get; init; } = true;

    /// <summary>Whether a commit can get it. Default: yes.</summary>
    public bool AffectsCommits { get; init; } = true;

    /// <summary>Whether only a statement that stores a row and does not settle duplicates itself can get it. Default: no.</summary>
    public bool NeedsDuplicate { get; init; }

    /// <summary>Whether it is the error of a read-only server, which allows whatever writes nothing. Default: no.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Whether it ends a slow statement, so that the cancellation itself must not be slow. Default: no.</summary>
    public bool IsCancellation { get; init; }

    /// <summary>A changed record under snapshot isolation, a full lock table, a deadlock, and a rollback by group replication.</summary>
    private bool RollsBackTransaction => number is 1020 or 1206 or 1213 or 3101;

    /// <summary>A shutdown, an aborted or killed connection, and a disconnection after inactivity.</summary>
    private bool EndsConnection => number is 1053 or 1152 or 1927 or 4031;

    public override bool BelongsTo(IWireProtocol? protocol) => protocol is MariaDbProtocol;

    public override string? FindReasonToIgnore(ErrorSite site) => site.Statement.Operation switch
    {
        _ when site.Statement.Roles == StatementRoles.Login => null,
        _ when RefusedRoles == StatementRoles.Login => $"only a login gets '{this}', and this connection was open already",
        _ when IsCancellation && QueryKills.IsPartOfCancellation(site.Statement) => "it cancels another statement",
        _ when EndsConnection => null,
        StatementOperation.Begin or StatementOperation.Rollback => "the server does not fail at that statement",

        // The status is that before the request, so it holds for the first statement only.
        StatementOperation.Commit when site is { Indexes: [0], Reader: MariaDbReader { IsInTransaction: false } } =>
            "there was no transaction to commit",
        StatementOperation.Commit when !AffectsCommits => $"the server never responds to a commit with '{this}'",
        StatementOperation.Commit when IsReadOnly && !site.Request.MayHaveEffect => "its transaction had written nothing",
        StatementOperation.Lock when IsReadOnly && !LocksForWriting().IsMatch(site.Statement.Source ?? "") =>
            "a read-only server allows that",
        StatementOperation.Read when !AffectsReads => $"the server never responds to a read with '{this}'",
        _ when NeedsDuplicate && !CanFailAtDuplicate(site.Statement) => $"the server never responds to it with '{this}'",
        _ => null,
    };

    public override ErrorInjection Inject(ErrorSite site)
    {
        var error = Compose(site);
        if (site.Statement.Roles == StatementRoles.Login)
        {
            // The server gets the login too, because it blocks a host that breaks off too many handshakes.
            var sequenceNumber = (byte)(site.Bytes.Span[PacketScanner.HeaderLength - 1] + 1);
            return ErrorInjection.CreateImmediate(site.Bytes, PacketScanner.Compose(sequenceNumber, error), endsConnection: true);
        }

        if (IsReadOnly && ReadOnlyTrial.TryCreate(site, error) is { } trial)
        {
            return trial;
        }

        var rollsBack = !EndsConnection && (RollsBackTransaction || site.Statement.Operation == StatementOperation.Commit);
        return MariaDbInjection.Create(site, error, rollsBack, EndsConnection);
    }

    public override ServerError? AfterRows(int count) =>
        AffectsReads && RefusedRoles == StatementRoles.None ? new LateError(this, count) : null;

    public ErrorInjection InjectAfterRows(ErrorSite site, int count) =>
        MariaDbInjection.CreateAfterRows(site, count, Compose(site), RollsBackTransaction, EndsConnection);

    private byte[] Compose(ErrorSite site) =>
        [0xFF, (byte)number, (byte)(number >> 8), .. Encoding.UTF8.GetBytes($"#{sqlState}{getMessage(site)}")];

    [GeneratedRegex(
        @"^(?>\s|/\*.*?\*/|--.*?\n)*(?:REPLACE|(?:INSERT|UPDATE)\s+IGNORE"
        + @"|LOAD\s+(?:DATA|XML)\s+(?:(?:LOW_PRIORITY|CONCURRENT)\s+)?(?:LOCAL|INFILE\s*'[^']*'\s*(?:IGNORE|REPLACE)))\b",
        RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex SettlesDuplicates();

    [GeneratedRegex(@"\bFOR\s+UPDATE\b|\bLOCK\s+TABLES?\b.*\bWRITE\b", RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex LocksForWriting();

    private static bool CanFailAtDuplicate(RequestStatement statement) =>
        (statement.Operation == StatementOperation.Unknown
            || statement.Tables.Any(access => access.Kind is not (TableAccessKind.Read or TableAccessKind.Delete)))
        && !SettlesDuplicates().IsMatch(statement.Source ?? "");
}
