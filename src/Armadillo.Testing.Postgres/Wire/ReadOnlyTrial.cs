using System.Buffers;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Protocols.Injection;
using static Armadillo.Testing.Postgres.Wire.WireMessages;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>
/// Makes the session read-only while it runs the selected statements of a request, so that the server decides which it refuses. The mode
/// ends with its transaction, or when a savepoint is released; see <c>CommitSubTransaction</c> in PostgreSQL's xact.c.
/// </summary>
internal sealed partial class ReadOnlyTrial : MessageInjection
{
    private const string ReadOnlyTransaction = "25006";
    private const string SetReadOnly = "SET transaction_read_only = on";

    private static readonly Bracket _none = new([], []);
    private static readonly Bracket _untilCommit = new([SetReadOnly], []);
    private static readonly Bracket _withinTransaction = new([$"SAVEPOINT {Marker}", SetReadOnly], [$"RELEASE {Marker}"]);

    /// <summary>For each confirmation that the server will send, the position of the client's statement; null for an added one.</summary>
    private readonly Queue<int?> _confirmations;

    private ReadOnlyTrial(byte[] substitute, Queue<int?> confirmations)
        : base(substitute) => _confirmations = confirmations;

    /// <summary>Returns whether the text of a statement does not show if it writes. Sweeps count the use of a sequence as a read.</summary>
    public static bool IsNeededFor(RequestStatement statement) => statement switch
    {
        { Operation: StatementOperation.Lock } or { Routine: not null } => true,
        { Operation: StatementOperation.Read, Source: { } source } => source.Contains("nextval", StringComparison.OrdinalIgnoreCase),
        { Operation: StatementOperation.Unknown, Source: { } source } => Procedure().IsMatch(source),
        _ => false,
    };

    /// <returns>Null if the statement is known to write, or if the mode would also affect statements that are not selected.</returns>
    public static ReadOnlyTrial? TryCreate(ErrorSite site)
    {
        // A client that flushes may add further statements to the same transaction.
        if (!IsNeededFor(site.Statement) || !site.Request.HasResponse || ChooseBrackets(site) is not { } brackets)
        {
            return null;
        }

        var confirmations = new Queue<int?>();
        var request = site.Bytes.Span;
        var substitute = request[0] == 'Q'
            ? RewriteQuery(request, brackets, confirmations)
            : RewriteExecutions(request, brackets, confirmations);
        return substitute is null ? null : new ReadOnlyTrial(substitute, confirmations);
    }

    protected override bool Forward(ReadOnlySpan<byte> message, IBufferWriter<byte> toClient)
    {
        var type = (char)message[0];
        var isAdded = type is '1' or '2' or '3' or 'C' or 's' && _confirmations.TryDequeue(out var index) && index is null;
        if (!isAdded)
        {
            toClient.Write(message);
        }

        if (type is not ('E' or 'Z'))
        {
            return false;
        }

        WasInjected = type == 'E' && FindField(message[HeaderLength..], 'C') == ReadOnlyTransaction;
        WasAllowed = !WasInjected;
        RefusedIndex = _confirmations.FirstOrDefault();
        return true;
    }

    [GeneratedRegex(@"^(?>\s|/\*.*?\*/|--.*?\n)*(?:CALL|DO)\b", RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex Procedure();

    private static List<Bracket>? ChooseBrackets(ErrorSite site)
    {
        var selected = site.Indexes.Concat(site.LaterIndexes).ToHashSet();
        var brackets = new List<Bracket>();
        var isInTransaction = ((PostgresReader)site.Reader).TransactionStatus != 'I';
        var isReadOnly = false;
        foreach (var (index, statement) in site.Request.NewStatements.Index())
        {
            var mayWrite = !statement.RollsBackToSavepoint
                && (statement.Operation is StatementOperation.Write or StatementOperation.Unknown || IsNeededFor(statement));
            var isTried = mayWrite && selected.Contains(index);
            var needsWritableSession = !isTried && (mayWrite || statement.Operation == StatementOperation.Begin);
            if (statement.Source is null || (isReadOnly && needsWritableSession))
            {
                return null;
            }

            if (isTried && !isInTransaction && Procedure().IsMatch(statement.Source))
            {
                // It could end the mode with a commit of its own.
                return null;
            }

            if (statement.Operation is StatementOperation.Begin or StatementOperation.Commit or StatementOperation.Rollback)
            {
                isInTransaction = statement.Operation == StatementOperation.Begin;
                isReadOnly = false;
            }

            var bracket = isInTransaction ? _withinTransaction : _untilCommit;
            brackets.Add(isTried ? bracket : _none);
            isReadOnly |= isTried && !isInTransaction;
        }

        return brackets;
    }

    private static byte[] RewriteQuery(ReadOnlySpan<byte> query, List<Bracket> brackets, Queue<int?> confirmations)
    {
        var sql = query[HeaderLength..^1];
        foreach (var (index, bracket) in brackets.Index())
        {
            if (bracket != _none)
            {
                sql = SqlRewriting.SurroundStatement(sql, SqlDialect.DollarQuotes, confirmations.Count, bracket.Before, bracket.After);
            }

            Array.ForEach(bracket.Before, _ => confirmations.Enqueue(null));
            confirmations.Enqueue(index);
            Array.ForEach(bracket.After, _ => confirmations.Enqueue(null));
        }

        return Compose('Q', [.. sql, 0]);
    }

    /// <returns>Null unless the request has one Execute for each statement.</returns>
    private static byte[]? RewriteExecutions(ReadOnlySpan<byte> request, List<Bracket> brackets, Queue<int?> confirmations)
    {
        var substitute = new ArrayBufferWriter<byte>();
        var index = 0;

        // The server checks a query when it is bound, so the mode must begin before that.
        Add(brackets[0].Before);
        while (!request.IsEmpty)
        {
            var message = request[..(int)GetLength(request)];
            var type = (char)message[0];
            request = request[message.Length..];
            substitute.Write(message);
            if (type is 'P' or 'B' or 'C' or 'E')
            {
                confirmations.Enqueue(Math.Min(index, brackets.Count - 1));
            }

            if (type == 'E')
            {
                Add(brackets.ElementAtOrDefault(index)?.After ?? []);
                index++;
                Add(brackets.ElementAtOrDefault(index)?.Before ?? []);
            }
        }

        return index == brackets.Count ? substitute.WrittenSpan.ToArray() : null;

        void Add(string[] statements)
        {
            foreach (var added in statements.SelectMany(ComposeExecution))
            {
                substitute.Write(added);
                confirmations.Enqueue(null);
            }
        }
    }

    /// <summary>The statements that are added around one of the client.</summary>
    private sealed record Bracket(string[] Before, string[] After);
}
