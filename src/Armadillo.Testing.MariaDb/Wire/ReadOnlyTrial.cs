using System.Buffers;
using System.Buffers.Binary;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>
/// Makes the session read-only while it calls a routine, so that the server decides whether that writes. A <c>SIGNAL</c> after the request
/// marks the end of its response.
/// </summary>
internal sealed class ReadOnlyTrial : PacketInjection
{
    private const int ReadOnlyTransaction = 1792;
    private const int InTransactionStatus = 0x1;

    private readonly byte[] _error;
    private readonly MariaDbReader _reader;

    /// <summary>The client gets the last packet late, so that it finds the hit counted.</summary>
    private byte[] _lastPacket = [];
    private Step _step;

    private ReadOnlyTrial(byte[] substitute, MariaDbReader reader, byte[] error)
        : base(substitute) => (_reader, _error) = (reader, error);

    private enum Step
    {
        Setting,
        Running,
        Restoring,
        ReplacingTransaction,
    }

    /// <param name="site">The statement.</param>
    /// <param name="error">The payload of the error that the client gets.</param>
    /// <returns>Null for other statements, and within a transaction, whose mode cannot change.</returns>
    public static ReadOnlyTrial? TryCreate(ErrorSite site, byte[] error)
    {
        var reader = (MariaDbReader)site.Reader;
        var statementCount = site.Request.NewStatements
            .Count(statement => statement.Operation is not (StatementOperation.Read or StatementOperation.Session));
        if (site.Statement.Routine is null || statementCount > 1 || reader.IsInTransaction || !reader.IsAutocommit)
        {
            return null;
        }

        var mode = GetMode(reader);
        byte[] substitute =
        [
            .. ComposeQuery($"SET @{Marker} = {mode}, {mode} = 1", reader),
            .. reader.Amend(site.Request, site.Bytes.ToArray()),
            .. ComposeQuery(Signal, reader),
        ];
        return new ReadOnlyTrial(substitute, reader, error) { HoldsLaterRequests = true };
    }

    protected override bool Forward(ReadOnlySpan<byte> packet, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
    {
        if (_step != Step.Running && IsError)
        {
            Problem = "the server does not let its session become read-only";
        }

        switch (_step)
        {
            case Step.Setting:
                _step = Step.Running;
                return false;
            case Step.Running when IsSignal:
                _step = Step.Restoring;
                toServer.Write(ComposeQuery($"SET {GetMode(_reader)} = @{Marker}", _reader));
                return false;
            case Step.Running:
                toClient.Write(_lastPacket);
                WasInjected = IsError && BinaryPrimitives.ReadUInt16LittleEndian(Scanner.Payload[1..]) == ReadOnlyTransaction;
                _lastPacket = WasInjected ? PacketScanner.Compose(Scanner.SequenceNumber, _error) : packet.ToArray();
                return false;
            case Step.Restoring when Scanner.Payload is [0, 0, 0, var status, ..] && (status & InTransactionStatus) != 0:
                // The routine has left a transaction open, which has written nothing and would stay read-only.
                _step = Step.ReplacingTransaction;
                toServer.Write(ComposeQuery("START TRANSACTION READ WRITE", _reader));
                return false;
            default:
                toClient.Write(_lastPacket);
                WasAllowed = !WasInjected;
                return true;
        }
    }

    private static string GetMode(MariaDbReader reader) => reader.IsMariaDb ? "@@session.tx_read_only" : "@@session.transaction_read_only";
}
