using System.Buffers;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;
using static Armadillo.Testing.Postgres.Wire.WireMessages;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>
/// Makes PostgreSQL fail at one statement, and replaces its error. The server gets a statement about a cursor that does not exist, so it
/// aborts its transaction and skips the rest of the request by itself. A commit that fails ends its transaction, so a rollback comes first.
/// </summary>
internal sealed class PostgresInjection : ErrorInjection
{
    private const string Marker = "armadillo_failure_point";
    private const string InvalidCursorName = "34000";

    private readonly byte[] _error;
    private readonly int _hiddenCount;
    private readonly ByteScanner _scanner = new();
    private readonly ArrayBufferWriter<byte> _message = new();

    /// <summary>The last confirmations, which belong to the rollback if the error follows.</summary>
    private readonly Queue<byte[]> _confirmations = [];

    private PostgresInjection(byte[] substitute, byte[] error, int hiddenCount)
        : base(substitute) => (_error, _hiddenCount) = (error, hiddenCount);

    /// <param name="site">The statement.</param>
    /// <param name="error">The ErrorResponse that the client gets.</param>
    /// <param name="endsConnection">Whether the error is fatal.</param>
    public static PostgresInjection Create(ErrorSite site, byte[] error, bool endsConnection)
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
            var failing = isCommit ? $"ROLLBACK;CLOSE {Marker}" : $"CLOSE {Marker}";
            var sql = SqlRewriting.ReplaceStatement(message[HeaderLength..^1], hasBackslashEscapes: false, index, failing);
            replacement = Compose('Q', [.. sql, 0]);
            hiddenCount = isCommit ? 1 : 0;
        }
        else
        {
            byte[][] rollback = isCommit ? ComposeRollback() : [];
            replacement = [.. rollback.SelectMany(part => part), .. Compose('E', $"{Marker}\0\0\0\0\0")];
            hiddenCount = rollback.Length;
        }

        return new PostgresInjection([.. request[..range.Start], .. replacement, .. request[range.End..]], error, hiddenCount)
        {
            EndsConnection = endsConnection,
        };
    }

    public override bool TryRewrite(ref ReadOnlySpan<byte> data, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
    {
        while (!data.IsEmpty)
        {
            var received = data;
            var isComplete = _scanner.TryReadMessage(ref data, HeaderLength, GetLength);
            _message.Write(received[..^data.Length]);
            if (!isComplete)
            {
                return false;
            }

            var hasEnded = Forward(_message.WrittenSpan, toClient);
            _message.ResetWrittenCount();
            if (hasEnded)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Each of these gets one confirmation. They have names, so that the client's unnamed statement and portal stay.</summary>
    private static byte[][] ComposeRollback() =>
    [
        Compose('P', $"{Marker}_rollback\0ROLLBACK\0\0\0"),
        Compose('B', $"{Marker}_rollback\0{Marker}_rollback\0\0\0\0\0\0\0"),
        Compose('E', $"{Marker}_rollback\0\0\0\0\0"),
        Compose('C', $"S{Marker}_rollback\0"),
    ];

    /// <summary>Returns the Query or Execute that runs a text.</summary>
    private static Range FindMessage(ReadOnlySpan<byte> request, int textIndex)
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

    /// <returns>Whether the server has got as far as it will.</returns>
    private bool Forward(ReadOnlySpan<byte> message, IBufferWriter<byte> toClient)
    {
        var type = (char)message[0];
        if (type == 'E' && IsOwnError(message[HeaderLength..]))
        {
            toClient.Write(_error);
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

    private void ForwardConfirmations(IBufferWriter<byte> toClient, int keptCount)
    {
        while (_confirmations.Count > keptCount)
        {
            toClient.Write(_confirmations.Dequeue());
        }
    }
}
