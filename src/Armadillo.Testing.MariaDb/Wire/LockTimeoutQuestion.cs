using System.Buffers;
using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>Asks a session how long a statement waits: a plain query for the lock of a table, and any other also for a row.</summary>
internal sealed partial class LockTimeoutQuestion(string query, MariaDbReader reader, Action<TimeSpan, ServerError> limit)
    : PacketInjection(ComposeQuery(query, reader))
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    private readonly ResultParts _parts = new(reader.SendsEof);

    public static MariaDbError Error { get; } =
        new("lock wait timeout", 1205, "HY000", static _ => "Lock wait timeout exceeded; try restarting transaction");

    /// <returns>Null if the question would change the result of the request.</returns>
    public static LockTimeoutQuestion? TryCreate(ErrorSite site, Action<TimeSpan, ServerError> limit)
    {
        var statements = site.Request.NewStatements;
        var readsEarlierResult = ReadsRowCount().IsMatch(statements[0].Source ?? "")
            || statements.Any(statement => ReadsFoundRows().IsMatch(statement.Source ?? ""));
        if (readsEarlierResult)
        {
            return null;
        }

        var assignments = statements.Take(site.Indexes[0] + 1).Select(statement => SessionSetting().Match(statement.Source ?? ""))
            .SelectMany(setting => Assignment().Matches(setting.Value));
        var timeout = site.Statement.Operation == StatementOperation.Read
            ? GetValue("lock_wait_timeout")
            : $"least({GetValue("lock_wait_timeout")}, {GetValue("innodb_lock_wait_timeout")})";
        return new LockTimeoutQuestion($"SELECT {timeout} LIMIT 1", (MariaDbReader)site.Reader, limit) { HoldsLaterRequests = true };

        string GetValue(string name) =>
            assignments.LastOrDefault(match => match.Groups["name"].Value.Equals(name, StringComparison.OrdinalIgnoreCase))
                ?.Groups["value"].Value ?? $"@@{name}";
    }

    protected override bool Forward(ReadOnlySpan<byte> packet, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
    {
        var part = _parts.Read(Scanner);
        if (part == ResultPart.Row && int.TryParse(Scanner.Payload[1..], CultureInfo.InvariantCulture, out var seconds))
        {
            limit(TimeSpan.FromSeconds(seconds), Error);
        }

        return part is ResultPart.End or ResultPart.Error;
    }

    [GeneratedRegex(@"\bROW_COUNT\s*\(", Options)]
    private static partial Regex ReadsRowCount();

    [GeneratedRegex(@"\bFOUND_ROWS\s*\(", Options)]
    private static partial Regex ReadsFoundRows();

    [GeneratedRegex(@"\b(?<name>(innodb_)?lock_wait_timeout)\s*=\s*(?<value>[0-9]+)", Options)]
    private static partial Regex Assignment();

    [GeneratedRegex(MariaDbError.StatementStart + @"SET\s(?!\s*(@@)?GLOBAL)[\s\S]*", Options)]
    private static partial Regex SessionSetting();
}
