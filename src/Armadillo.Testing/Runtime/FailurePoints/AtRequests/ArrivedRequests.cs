using System.Globalization;
using System.Text;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.FailurePoints;

/// <summary>
/// What has arrived at a failure point without hitting it, for the message that says so. It keeps names and no values. Safe for use from
/// several threads.
/// </summary>
internal sealed class ArrivedRequests
{
    private const int MaxLines = 30;
    private const int MaxNames = 5;

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<string, int> _requests = [];
    private readonly OrderedDictionary<string, int> _ignored = [];
    private readonly SortedSet<string> _unreadable = new(StringComparer.Ordinal);
    private int _unlistedCount;
    private volatile bool _hasAny;
    private volatile bool _hasSql;
    private volatile bool _hasHttp;
    private volatile string? _routine;

    /// <summary>Whether requests have arrived for other databases than the point's.</summary>
    public bool HasOtherDatabases { get; set; }

    /// <summary>A server that has got requests after its restart had ended the point; null for none.</summary>
    public string? RestartedServer { get; set; }

    /// <summary>Names one statement of a request, with what it reads and writes.</summary>
    public static string Describe(ProtocolRequest request, int index)
    {
        var statement = request.NewStatements[index];
        var name = statement.IsSql ? NameSql(statement) : request.Name;
        var accesses = statement.Keys.Count > 0 ? statement.Keys : statement.Tables;
        if (accesses.Count == 0)
        {
            return name.ReplaceLineEndings(" ");
        }

        var parts = accesses.GroupBy(access => access.Kind == TableAccessKind.Read ? "reads" : "writes", GetName)
            .Select(group => $"{group.Key} {string.Join(", ", group.Distinct().Take(MaxNames))}");
        return $"{name} ({string.Join("; ", parts)})".ReplaceLineEndings(" ");

        string GetName(TableAccess access) => statement.Keys.Count > 0 ? RequestNames.Generalize(access.Table) : access.Table;
    }

    /// <param name="request">The request.</param>
    /// <param name="selected">The positions of the statements that the point has selected, in ascending order.</param>
    public void AddUnselected(ProtocolRequest request, List<int> selected)
    {
        _hasAny = true;
        _hasHttp |= request.HttpTarget is not null;
        if (request.IsOnlyRecorded || DriverQueries.Include(request))
        {
            return;
        }

        foreach (var (index, statement) in request.NewStatements.Index())
        {
            _hasSql |= statement.IsSql;
            _routine = statement.Routine ?? _routine;
            if (statement.Operation != StatementOperation.Session && selected.BinarySearch(index) < 0)
            {
                var remark = request.UnreadBodyReason is { } reason ? $": its body was not read, because {reason}" : "";
                Count(_requests, Describe(request, index) + remark);
            }
        }
    }

    /// <summary>Notes a statement that the point has selected, and that could not get its error.</summary>
    public void AddIgnored(ProtocolRequest request, int index, string reason) => Count(_ignored, $"{Describe(request, index)}: {reason}");

    public void AddUnreadable(ConnectionTap connection)
    {
        lock (_lock)
        {
            _unreadable.Add(UnreadableTraffic.Explain(connection));
        }
    }

    /// <param name="selection">The selection of the point.</param>
    /// <param name="hasSelected">Whether it has selected any statement.</param>
    /// <param name="adviceOnBypass">Says which clients do not pass the link; empty when all do.</param>
    public string Explain(Requests selection, bool hasSelected, string adviceOnBypass)
    {
        lock (_lock)
        {
            var text = new StringBuilder().AppendJoin(' ', _unreadable.Prepend(adviceOnBypass));
            if (RestartedServer is { } server)
            {
                text.Append(CultureInfo.InvariantCulture, $" A restart of {server} has ended the point; AcrossRestarts() prevents that.");
            }

            if (text.Length == 0 && !hasSelected && _requests.Count + _ignored.Count == 0)
            {
                text.Append(ExplainSilence());
            }

            if (selection.HasQualifiedName && _hasSql)
            {
                text.Append(" If the statements do not name that schema, leave it out of the selection too.");
            }

            if (selection.NamesData && _routine is { } routine)
            {
                text.Append(CultureInfo.InvariantCulture, $" Only the server knows the tables of a routine such as {routine}. ")
                    .Append("Select its call by its name, with Requests.Containing.");
            }

            if (selection.TransactionConditions.Count > 0 && !hasSelected)
            {
                text.Append(" A single statement often commits by itself, without a COMMIT. Select such a write directly.");
            }

            if (selection.NamedRoles.HasFlag(StatementRoles.Login) && !hasSelected)
            {
                text.Append(_hasHttp
                    ? " An HTTP client logs in only when it asks for a token, and not if it has one or sends its password each time."
                    : " Only a new connection logs in, so clear the driver's pool, or reset the open connections.");
            }

            if (_requests.Keys.Any(line => line.StartsWith("XA ", StringComparison.Ordinal)))
            {
                text.Append(" Requests.Commit ignores XA. For a TransactionScope, add UseXaTransactions=false to the connection string.");
            }

            AppendList(text, "It has selected these, and let them pass:", _ignored);
            AppendList(text, "These have arrived, and it has not selected them:", _requests);
            if (_unlistedCount > 0)
            {
                text.AppendLine().Append(CultureInfo.InvariantCulture, $"  and {_unlistedCount} more");
            }

            return text.ToString().Trim();
        }
    }

    private static string NameSql(RequestStatement statement)
    {
        if (statement.Outline is not { } outline)
        {
            return "SQL that is too long to read";
        }

        var words = outline.TrimStart('(', ' ').Split(' ', 3).Select(word => string.Concat(word.TakeWhile(char.IsAsciiLetter)));
        var verb = words.Select(word => word.ToUpperInvariant()).ToArray() switch
        {
            ["XA", var command, ..] => $"XA {command}",
            [var first, "PREPARED", ..] => $"{first} PREPARED",
            var all => all[0],
        };
        return statement.Routine is null ? verb : $"{verb} {statement.Routine}";
    }

    private static void AppendList(StringBuilder text, string heading, OrderedDictionary<string, int> lines)
    {
        if (lines.Count > 0)
        {
            text.AppendLine().Append(heading);
        }

        foreach (var (line, count) in lines)
        {
            text.AppendLine().Append(CultureInfo.InvariantCulture, $"  {count} × {line}");
        }
    }

    private string ExplainSilence() => (_hasAny, HasOtherDatabases) switch
    {
        (true, _) => "Only requests that it cannot select have arrived, such as logins, pings, SET, PREPARE and the reads of a queue.",
        (_, true) => "Only requests for other databases have arrived.",
        _ => "No request has arrived. The code under test must use the connection string, Address, HttpClient or ClientEndpoint, "
            + "because Endpoint and the library's own requests go around the link.",
    };

    private void Count(OrderedDictionary<string, int> lines, string line)
    {
        lock (_lock)
        {
            if (lines.TryGetValue(line, out var count) || lines.Count < MaxLines)
            {
                lines[line] = count + 1;
            }
            else
            {
                _unlistedCount++;
            }
        }
    }
}
