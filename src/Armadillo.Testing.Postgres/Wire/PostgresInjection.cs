using System.Buffers;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Protocols.Injection;
using static Armadillo.Testing.Postgres.Wire.WireMessages;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>
/// Makes PostgreSQL fail at one statement, and replaces its error. The server gets a statement about a cursor that does not exist, so it
/// aborts its transaction and skips the rest of the request by itself. A commit that fails ends its transaction, so a rollback comes first.
/// </summary>
internal sealed class PostgresInjection : MessageInjection
{
    private const string InvalidCursorName = "34000";

    private readonly Func<ReadOnlySpan<byte>, byte[]> _composeError;
    private readonly int _hiddenCount;

    /// <summary>The last confirmations, which belong to the added statements if the error follows.</summary>
    private readonly Queue<byte[]> _confirmations = [];

    private PostgresInjection(byte[] substitute, Func<ReadOnlySpan<byte>, byte[]> composeError, int hiddenCount)
        : base(substitute) => (_composeError, _hiddenCount) = (composeError, hiddenCount);

    /// <param name="site">The statement.</param>
    /// <param name="tableLookup">A query for the schema and the table that the error names; null for none.</param>
    /// <param name="composeError">Gets the fields of the server's error, and returns the ErrorResponse for the client.</param>
    /// <param name="endsConnection">Whether the error is fatal.</param>
    public static PostgresInjection Create(
        ErrorSite site, string? tableLookup, Func<ReadOnlySpan<byte>, byte[]> composeError, bool endsConnection)
    {
        var request = site.Bytes.Span;
        var statement = site.Statement;
        var range = FindMessage(request, statement.TextIndex);
        var message = request[range];
        var isCommit = statement.Operation == StatementOperation.Commit;
        byte[] replacement;
        int hiddenCount;
        if (message[0] == 'Q')
        {
            var index = site.Request.NewStatements.Take(site.Indexes[0]).Count(earlier => earlier.TextIndex == statement.TextIndex);
            var failure = tableLookup is null ? $"CLOSE {Marker}" : WriteFailure(tableLookup);
            var failing = isCommit ? $"ROLLBACK;{failure}" : failure;
            var sql = SqlRewriting.ReplaceStatement(message[HeaderLength..^1], SqlDialect.DollarQuotes, index, failing);
            replacement = Compose('Q', [.. sql, 0]);
            hiddenCount = isCommit ? 1 : 0;
        }
        else
        {
            byte[][] rollback = isCommit ? ComposeExecution("ROLLBACK") : [];
            byte[][] failure = tableLookup is null
                ? [Compose('E', $"{Marker}\0\0\0\0\0")]
                : ComposeExecution(WriteFailure(tableLookup))[..^1];
            replacement = [.. rollback.Concat(failure).SelectMany(part => part)];
            hiddenCount = rollback.Length + failure.Length - 1;
        }

        return new PostgresInjection([.. request[..range.Start], .. replacement, .. request[range.End..]], composeError, hiddenCount)
        {
            EndsConnection = endsConnection,
        };
    }

    protected override bool Forward(ReadOnlySpan<byte> message, IBufferWriter<byte> toClient)
    {
        var type = (char)message[0];
        if (type == 'E' && IsOwnError(message[HeaderLength..]))
        {
            toClient.Write(_composeError(message[HeaderLength..]));
            WasInjected = true;
            return true;
        }

        if (type is '1' or '2' or '3' or 'C')
        {
            _confirmations.Enqueue(message.ToArray());
            ForwardConfirmations(toClient, keptCount: _hiddenCount);
            return false;
        }

        // Notices, parameters and notifications may come at any time.
        if (type is not ('N' or 'S' or 'A'))
        {
            ForwardConfirmations(toClient, keptCount: 0);
        }

        toClient.Write(message);
        return type is 'E' or 'Z';
    }

    /// <summary>Returns a statement that fails like a missing cursor, and names the table that a query finds.</summary>
    private static string WriteFailure(string tableLookup) =>
        $"DO $$ DECLARE s text; t text; BEGIN {tableLookup} INTO s, t; "
        + $"RAISE SQLSTATE '{InvalidCursorName}' USING MESSAGE = '{Marker}', SCHEMA = s, TABLE = t; END $$";

    /// <summary>Returns the Query or Execute that runs a text.</summary>
    internal static Range FindMessage(ReadOnlySpan<byte> request, int textIndex)
    {
        var start = 0;
        while (start < request.Length)
        {
            var end = start + (int)GetLength(request[start..]);
            if (request[start] is (byte)'Q' or (byte)'E' && textIndex-- == 0)
            {
                return start..end;
            }

            start = end;
        }

        throw new NotSupportedException("the request is a function call, or too long to find the statement in it");
    }

    private static bool IsOwnError(ReadOnlySpan<byte> fields) =>
        FindField(fields, 'C') == InvalidCursorName && FindField(fields, 'M')?.Contains(Marker, StringComparison.Ordinal) == true;

    private void ForwardConfirmations(IBufferWriter<byte> toClient, int keptCount)
    {
        while (_confirmations.Count > keptCount)
        {
            toClient.Write(_confirmations.Dequeue());
        }
    }
}
