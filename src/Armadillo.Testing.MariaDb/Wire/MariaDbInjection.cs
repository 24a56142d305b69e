using System.Buffers;
using System.Text;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>
/// Makes the server fail at one statement with <c>SIGNAL</c>, and replaces its error. That keeps the transaction and skips the rest of the
/// request. What else the real error would have done follows as commands of their own, before the client gets the error.
/// </summary>
internal sealed class MariaDbInjection : ErrorInjection
{
    private const string Marker = "armadillo_failure_point";
    private const string Signal = $"SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = '{Marker}'";

    private const byte Query = 0x03;
    private const byte Execute = 0x17;
    private const byte ResetStatement = 0x1A;

    private readonly MariaDbReader _reader;
    private readonly byte[] _error;
    private readonly bool _rollsBack;
    private readonly Queue<byte[]> _followUps = [];
    private readonly PacketScanner _scanner = new();
    private readonly ArrayBufferWriter<byte> _packet = new();

    /// <summary>The sequence number of the server's error; null before it has come.</summary>
    private byte? _sequenceNumber;

    private MariaDbInjection(byte[] substitute, MariaDbReader reader, byte[] error, bool rollsBack)
        : base(substitute) => (_reader, _error, _rollsBack) = (reader, error, rollsBack);

    /// <param name="site">The statement.</param>
    /// <param name="error">The payload of the error that the client gets.</param>
    /// <param name="rollsBack">Whether the error rolls back the whole transaction.</param>
    /// <param name="endsConnection">Whether the server closes the connection after it.</param>
    public static MariaDbInjection Create(ErrorSite site, byte[] error, bool rollsBack, bool endsConnection)
    {
        var reader = (MariaDbReader)site.Reader;
        var command = site.Bytes.Span[PacketScanner.HeaderLength];
        var body = site.Bytes.Span[(PacketScanner.HeaderLength + 1)..];
        var substitute = command == Query ? ReplaceStatement(body, reader, site.Indexes[0]) : ComposeQuery(Signal, reader);
        var injection = new MariaDbInjection(substitute, reader, error, rollsBack)
        {
            HoldsLaterRequests = true,
            EndsConnection = endsConnection,
        };
        if (command == Execute)
        {
            // An execution would have used up the values that were sent ahead.
            reader.OnWithheld(body);
            injection._followUps.Enqueue(PacketScanner.Compose(sequenceNumber: 0, [ResetStatement, .. body[..sizeof(uint)]]));
        }

        if (rollsBack)
        {
            // The setting completion_type could make a plain rollback begin a transaction, or close the connection.
            injection._followUps.Enqueue(ComposeQuery("ROLLBACK AND NO CHAIN NO RELEASE", reader));
        }

        return injection;
    }

    public override bool TryRewrite(ref ReadOnlySpan<byte> data, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
    {
        while (!data.IsEmpty)
        {
            var received = data;
            var isComplete = _scanner.TryRead(ref data);
            _packet.Write(received[..^data.Length]);
            if (!isComplete)
            {
                return false;
            }

            var hasEnded = Forward(toClient, toServer);
            _packet.ResetWrittenCount();
            if (hasEnded)
            {
                return true;
            }
        }

        return false;
    }

    private static byte[] ComposeQuery(string sql, MariaDbReader reader)
    {
        // No attributes, in one set.
        byte[] attributes = reader.HasQueryAttributes ? [0, 1] : [];
        return PacketScanner.Compose(sequenceNumber: 0, [Query, .. attributes, .. Encoding.ASCII.GetBytes(sql)]);
    }

    private static byte[] ReplaceStatement(ReadOnlySpan<byte> body, MariaDbReader reader, int index)
    {
        var sql = body;
        if (!reader.TrySkipAttributes(ref sql))
        {
            throw new NotSupportedException("it has query attributes that are no strings");
        }

        var replaced = SqlRewriting.ReplaceStatement(sql, hasBackslashEscapes: true, index, Signal);
        return PacketScanner.Compose(sequenceNumber: 0, [Query, .. body[..^sql.Length], .. replaced]);
    }

    /// <returns>Whether the client has got the end of its response.</returns>
    private bool Forward(IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
    {
        // An error with the highest number is a report of progress.
        var isError = !_scanner.IsHuge && _scanner.Payload is [0xFF, ..] and not [0xFF, 0xFF, 0xFF, ..];
        if (_sequenceNumber is null && !(isError && _scanner.Payload.EndsWith(Encoding.ASCII.GetBytes(Marker))))
        {
            toClient.Write(_packet.WrittenSpan);
            return isError;
        }

        var isResponseToRollback = _sequenceNumber is not null && _rollsBack && _followUps.Count == 0;
        _sequenceNumber ??= _scanner.SequenceNumber;
        if (_followUps.TryDequeue(out var followUp))
        {
            toServer.Write(followUp);
            return false;
        }

        if (isResponseToRollback && isError)
        {
            Problem = "its transaction cannot be rolled back, as that of XA cannot. For a TransactionScope, add UseXaTransactions=false "
                + "to the connection string";
        }
        else if (isResponseToRollback)
        {
            _reader.OnHiddenRollback();
        }

        toClient.Write(PacketScanner.Compose(_sequenceNumber.Value, _error));
        WasInjected = true;
        return true;
    }
}
