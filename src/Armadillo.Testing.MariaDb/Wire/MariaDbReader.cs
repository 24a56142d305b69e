using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>Reads one connection to MariaDB or MySQL. See https://mariadb.com/kb/en/clientserver-protocol/.</summary>
internal sealed partial class MariaDbReader : ProtocolReader, IFailurePointReader, ITlsReader
{
    private const uint CompressionCapabilities = 0x20 | 0x4000000;
    private const uint TlsCapability = 0x800;
    private const uint MultipleStatementsCapability = 0x10000;
    private const uint NoEofCapability = 0x1000000;
    private const uint QueryAttributesCapability = 0x8000000;

    /// <summary>A request for TLS is a login that ends before the user.</summary>
    private const byte TlsRequestLength = 32;

    private const int InTransactionStatus = 0x1;
    private const int AutocommitStatus = 0x2;
    private const int MoreResultsStatus = 0x8;
    private const int CursorStatus = 0x40;

    private const byte Ok = 0x00;
    private const byte LocalFile = 0xFB;
    private const byte End = 0xFE;
    private const byte Error = 0xFF;
    private const int ProgressReport = 0xFFFF;
    private const int Deadlock = 1213;

    /// <summary>MariaDB's identifier for the statement that was prepared last.</summary>
    private const uint LastStatement = uint.MaxValue;

    private readonly PacketScanner _requests = new();
    private readonly PacketScanner _responses = new();
    private readonly SqlConversation _sql = new(SqlDialect.Backticks) { ReportsStatements = true };
    private readonly StatementTexts<uint> _statements = new();
    private readonly Dictionary<uint, BoundValues> _parameters = [];
    private uint? _capabilities;
    private uint _lastPrepared;
    private bool _hasWithheldTypes;
    private bool _isGreetingTaken;
    private Part _part;
    private long _remainingDefinitions;

    /// <summary>The request whose LOAD DATA is receiving a file.</summary>
    private ProtocolRequest? _upload;

    private enum Part
    {
        Greeting,
        Start,
        Columns,
        Rows,

        /// <summary>The parameters and columns of a statement that was prepared.</summary>
        Definitions,
    }

    public required MariaDbProtocol Protocol { get; init; }

    /// <summary>MySQL creates them with its data directory.</summary>
    public IReadOnlyList<(string Certificate, string Key)> CertificateFiles =>
        [("server-cert.pem", "server-key.pem"), ("client-cert.pem", "client-key.pem"), ("ca.pem", "ca-key.pem")];

    public string? Database { get; private set; }

    public bool IsMariaDb { get; private set; }

    /// <summary>What the last response has said.</summary>
    public bool IsInTransaction { get; private set; }

    public bool IsAutocommit => _sql.IsAutocommit;

    public long? SessionId => _sql.SessionId;

    public bool HasQueryAttributes => (_capabilities & QueryAttributesCapability) != 0;

    public bool AllowsBatches => (_capabilities & MultipleStatementsCapability) != 0;

    public bool SendsEof => (_capabilities & NoEofCapability) == 0;

    /// <summary>The clients of MariaDB verify its generated certificate, whose key is in no file, as a part of the login.</summary>
    public int? MeasureTlsRequest(ReadOnlySpan<byte> firstBytes) => firstBytes switch
    {
        _ when !Protocol.HasDefaultTls || IsMariaDb => 0,
        [TlsRequestLength, 0, 0, 1, _, var flags, ..] when ((flags << 8) & TlsCapability) != 0 =>
            PacketScanner.HeaderLength + TlsRequestLength,
        [TlsRequestLength, ..] and { Length: < PacketScanner.HeaderLength + 2 } => null,
        _ => 0,
    };

    public override ProtocolRequest? ReadRequest(ref ReadOnlySpan<byte> data)
    {
        // Drivers put their parameters into the text, where a long one would hide the rest of its batch.
        _requests.KeepsLongMessages = NeedsWholeRequests;
        if (!_requests.TryRead(ref data))
        {
            return null;
        }

        var payload = _requests.Payload;
        _sql.NeedsDetails = NeedsDetails;
        _sql.NeedsFootprints = NeedsFootprints;
        if (_capabilities is null)
        {
            _capabilities = ReadCapabilities(payload);
            Database = LoginPackets.FindInHandshake(payload, _capabilities.Value);
            return NeedsWholeRequests
                ? ProtocolRequest.CreatePassing("login", StatementRoles.Login, LoginPackets.FindUser(payload))
                : ProtocolRequest.Passing;
        }

        if (_upload is { } upload)
        {
            _upload = payload.IsEmpty ? null : upload;
            return payload.IsEmpty ? SqlConversation.Continue(upload) : ProtocolRequest.Passing;
        }

        return _requests.SequenceNumber == 0 ? ReadCommand(payload[0], payload[1..]) : ProtocolRequest.Passing;
    }

    public override ProtocolResponse? ReadResponse(ref ReadOnlySpan<byte> data, ProtocolRequest? request)
    {
        while (_responses.TryRead(ref data))
        {
            var payload = _responses.Payload;
            if (_part == Part.Greeting)
            {
                ReadGreeting(payload);
            }
            else if (request is not null && ReadPacket(payload, request) is { } response)
            {
                _part = Part.Start;
                return response;
            }
        }

        return null;
    }

    public IReadOnlyList<ProtocolRequest> TakeEvents()
    {
        if (_part != Part.Greeting || _isGreetingTaken)
        {
            return [];
        }

        _isGreetingTaken = true;
        return [ProtocolRequest.CreatePassing("connect", StatementRoles.Authentication, subject: "")];
    }

    public byte[] Amend(ProtocolRequest request, byte[] bytes)
    {
        if (!_hasWithheldTypes || bytes is not [_, _, _, 0, 0x17, ..])
        {
            return bytes;
        }

        var command = bytes.AsSpan(PacketScanner.HeaderLength + 1);
        return FindParametersOfLastOrGiven(command)?.AddWithheldTypes(command, HasQueryAttributes) is { } amended
            ? PacketScanner.Compose(sequenceNumber: 0, [0x17, .. amended])
            : bytes;
    }

    /// <summary>
    /// Notes a COM_STMT_EXECUTE that the server does not get. Its client may never send the types of the parameters again.
    /// </summary>
    /// <param name="command">The command after its first byte.</param>
    public void OnWithheld(ReadOnlySpan<byte> command)
    {
        FindParametersOfLastOrGiven(command)?.WithholdTypes(command, HasQueryAttributes);
        _hasWithheldTypes = true;
    }

    /// <summary>Notes a rollback that the client does not see.</summary>
    public void OnHiddenRollback()
    {
        IsInTransaction = false;
        _sql.SetRolledBack();
    }

    /// <summary>Removes the attributes before the text of a COM_QUERY.</summary>
    /// <returns>False when they have values of any type, so that the text cannot be found.</returns>
    public bool TrySkipAttributes(ref ReadOnlySpan<byte> body)
    {
        if (!HasQueryAttributes)
        {
            return true;
        }

        var count = (int)PacketScanner.TakeNumber(ref body);
        PacketScanner.TakeNumber(ref body);
        if (count == 0)
        {
            return true;
        }

        // Tracing adds attributes, which are strings. After the bitmap of nulls and a flag come all types and names, then all values.
        var bitmapLength = (count + 7) / 8;
        var areStrings = !body[..bitmapLength].ContainsAnyExcept((byte)0);
        body = body[(bitmapLength + 1)..];
        for (var index = 0; index < 2 * count && areStrings; index++)
        {
            if (index < count)
            {
                areStrings = body[0] is 0x0F or >= 0xF9;
                body = body[2..];
            }

            var length = (int)PacketScanner.TakeNumber(ref body);
            body = body[length..];
        }

        return areStrings;
    }

    [GeneratedRegex(@"RELOAD\s+TLS|PERSIST(_ONLY)?[\s.]+(ssl|tls)_", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex TlsChange();

    [GeneratedRegex(@"^\s*USE\s*(?:`(?<name>[^`]+)`|\s(?<name>[^\s;`]+))\s*(?:;|$)", RegexOptions.IgnoreCase)]
    private static partial Regex UseStatement();

    private static uint ReadCapabilities(ReadOnlySpan<byte> login)
    {
        var capabilities = BinaryPrimitives.ReadUInt32LittleEndian(login);

        // A whole login with this capability was decrypted by the link.
        if ((capabilities & TlsCapability) != 0 && login.Length <= TlsRequestLength)
        {
            throw new InvalidDataException("it uses TLS");
        }

        if ((capabilities & CompressionCapabilities) != 0)
        {
            throw new InvalidDataException("it uses compression");
        }

        return capabilities;
    }

    private void ReadGreeting(ReadOnlySpan<byte> payload)
    {
        _part = Part.Start;
        if (payload[0] != Error)
        {
            IsMariaDb = payload.IndexOf("MariaDB"u8) >= 0;
            _sql.SessionId = BinaryPrimitives.ReadUInt32LittleEndian(payload[(payload.IndexOf((byte)0) + 1)..]);
        }
    }

    private ProtocolRequest ReadCommand(byte command, ReadOnlySpan<byte> body)
    {
        switch (command)
        {
            case 0x03: // COM_QUERY
                var text = TrySkipAttributes(ref body) ? Encoding.UTF8.GetString(body) : null;
                if (text is not null && UseStatement().Match(text) is { Success: true } use)
                {
                    Database = use.Groups["name"].Value;
                }

                if (Protocol.HasDefaultTls && !IsMariaDb && TlsChange().IsMatch(text ?? ""))
                {
                    Protocol.HasDefaultTls = false;
                }

                _sql.AddLongStatements(text, _requests.IsTruncated);
                return _sql.EndRequest();
            case 0x16: // COM_STMT_PREPARE
                var kept = body[..Math.Min(body.Length, ByteScanner.Capacity)];
                var prepared = (Encoding.UTF8.GetString(kept), _requests.IsTruncated || kept.Length < body.Length);
                _statements.Set(LastStatement, prepared);
                return new PrepareRequest(prepared);
            case 0x17 or 0xFA: // COM_STMT_EXECUTE, COM_STMT_BULK_EXECUTE
                var statement = _statements.Find(BinaryPrimitives.ReadUInt32LittleEndian(body));
                var parameters = FindParameters(body) ?? (NeedsDetails && statement is { } known ? BoundValues.Of(known.Sql) : null);
                var values = command == 0x17 ? parameters?.Read(body, HasQueryAttributes, NeedsDetails) : null;
                _sql.AddPreparedStatements(statement?.Sql, statement?.IsTruncated ?? false, values ?? []);
                return _sql.EndRequest();
            case 0x19: // COM_STMT_CLOSE
                _statements.Set(BinaryPrimitives.ReadUInt32LittleEndian(body), null);
                _parameters.Remove(BinaryPrimitives.ReadUInt32LittleEndian(body));
                return ProtocolRequest.Passing;
            case 0x18: // COM_STMT_SEND_LONG_DATA
                FindParameters(body)?.AddLongData(BinaryPrimitives.ReadUInt16LittleEndian(body[sizeof(uint)..]));
                return ProtocolRequest.Passing;
            case 0x1A: // COM_STMT_RESET
                FindParameters(body)?.DiscardLongData();
                return new CommandRequest(static _ => true);
            case 0x01: // COM_QUIT
                return ProtocolRequest.Passing;
            case 0x04 or 0x1C: // COM_FIELD_LIST, COM_STMT_FETCH
                return new CommandRequest(static first => first == End);
            case 0x11 or 0x1F: // COM_CHANGE_USER, COM_RESET_CONNECTION
                Database = command == 0x11 ? LoginPackets.FindInChangeOfUser(body, _capabilities!.Value) : Database;
                return new CommandRequest(static first => first == Ok) { Reset = _sql.EndRequest() };
            case 0x0E: // COM_PING
                return new CommandRequest(static _ => true)
                {
                    ReadStatements = static () => [new RequestStatement(StatementOperation.Session) { Roles = StatementRoles.Ping }],
                };
            case 0x02 or 0x09 or 0x1B: // COM_INIT_DB, COM_STATISTICS, COM_SET_OPTION
                Database = command == 0x02 ? Encoding.UTF8.GetString(body) : Database;
                return new CommandRequest(static _ => true);
            default:
                throw new InvalidDataException(string.Create(CultureInfo.InvariantCulture, $"it uses the unknown command {command}"));
        }
    }

    private BoundValues? FindParameters(ReadOnlySpan<byte> body) =>
        _parameters.GetValueOrDefault(BinaryPrimitives.ReadUInt32LittleEndian(body));

    private BoundValues? FindParametersOfLastOrGiven(ReadOnlySpan<byte> body) =>
        BinaryPrimitives.ReadUInt32LittleEndian(body) == LastStatement
            ? _parameters.GetValueOrDefault(_lastPrepared)
            : FindParameters(body);

    private ProtocolResponse? ReadPacket(ReadOnlySpan<byte> payload, ProtocolRequest request)
    {
        var marker = payload.IsEmpty || _responses.IsHuge ? (byte)1 : payload[0];
        if (marker == Error)
        {
            return ReadError(BinaryPrimitives.ReadUInt16LittleEndian(payload[1..]), request);
        }

        switch (request)
        {
            case PrepareRequest prepare:
                return ReadPreparation(payload, prepare);
            case CommandRequest command when !command.IsLastPacket(marker):
                return null;
            case CommandRequest { Reset: { } reset }:
                IsInTransaction = false;
                _sql.IsAutocommit = true;
                _sql.SetRolledBack();
                return _sql.EndResponse(reset, isInTransaction: false);
            case CommandRequest:
                return new ProtocolResponse("ok") { IsInTransaction = IsInTransaction };
            default:
                return ReadResult(marker, payload, request);
        }
    }

    private ProtocolResponse? ReadError(int code, ProtocolRequest request)
    {
        if (code == ProgressReport)
        {
            return null;
        }

        var errorCode = code.ToString(CultureInfo.InvariantCulture);
        if (request is PrepareRequest or CommandRequest { Reset: null })
        {
            return new ProtocolResponse("error") { ErrorCode = errorCode, IsInTransaction = IsInTransaction };
        }

        // An error has no status. It leaves the transaction open, unless the server has resolved a deadlock with it.
        if (code == Deadlock)
        {
            IsInTransaction = false;
            _sql.SetRolledBack();
        }

        _sql.SetError(errorCode);
        return _sql.EndResponse((request as CommandRequest)?.Reset ?? request, IsInTransaction);
    }

    private ProtocolResponse? ReadPreparation(ReadOnlySpan<byte> payload, PrepareRequest request)
    {
        if (_part == Part.Start)
        {
            var id = BinaryPrimitives.ReadUInt32LittleEndian(payload[1..]);
            _lastPrepared = id;
            _statements.Set(id, request.Statement);
            if (_statements.Find(id) is not null)
            {
                _parameters[id] = new BoundValues(count: BinaryPrimitives.ReadUInt16LittleEndian(payload[7..]));
            }

            _part = Part.Definitions;
            _remainingDefinitions = CountPackets(payload[5..]) + CountPackets(payload[7..]);
        }
        else
        {
            _remainingDefinitions--;
        }

        return _remainingDefinitions == 0 ? new ProtocolResponse("ok") { IsInTransaction = IsInTransaction } : null;

        int CountPackets(ReadOnlySpan<byte> field)
        {
            var count = BinaryPrimitives.ReadUInt16LittleEndian(field);
            return count > 0 && SendsEof ? count + 1 : count;
        }
    }

    private ProtocolResponse? ReadResult(byte marker, ReadOnlySpan<byte> payload, ProtocolRequest request)
    {
        switch (_part)
        {
            case Part.Start when marker == Ok:
                return EndResult(ReadOk(payload), request);
            case Part.Start when marker == LocalFile:
                _upload = request;
                return new ProtocolResponse("ready for the data") { IsInTransaction = true, AsksForData = true };
            case Part.Start:
                // MariaDB adds a flag that says whether the client has the definitions of the columns already.
                var columns = PacketScanner.TakeNumber(ref payload);
                _remainingDefinitions = payload is [0] ? 0 : columns;
                _part = SendsEof ? Part.Columns : Part.Rows;
                return null;
            case Part.Columns when marker == End:
                var status = BinaryPrimitives.ReadUInt16LittleEndian(payload[3..]);
                (_part, _remainingDefinitions) = (Part.Rows, 0);
                return (status & CursorStatus) != 0 ? EndResult(status, request) : null;
            case Part.Rows when marker == End:
                return EndResult(SendsEof ? BinaryPrimitives.ReadUInt16LittleEndian(payload[3..]) : ReadOk(payload), request);
            case Part.Rows when _remainingDefinitions-- <= 0:
                _sql.AddReturnedRows(1);
                return null;
            default:
                return null;
        }
    }

    /// <returns>The status.</returns>
    private int ReadOk(ReadOnlySpan<byte> payload)
    {
        var fields = payload[1..];
        _sql.AddAffectedRows(PacketScanner.TakeNumber(ref fields));
        PacketScanner.TakeNumber(ref fields);
        if (fields is [_, _, var low, var high, ..] && low + high > 0)
        {
            _sql.SetWarning();
        }

        return BinaryPrimitives.ReadUInt16LittleEndian(fields);
    }

    private ProtocolResponse? EndResult(int status, ProtocolRequest request)
    {
        _part = Part.Start;
        _sql.EndStatement(isCounted: (status & CursorStatus) == 0);
        IsInTransaction = (status & InTransactionStatus) != 0;
        _sql.IsAutocommit = (status & AutocommitStatus) != 0;
        return (status & MoreResultsStatus) != 0 ? null : _sql.EndResponse(request, IsInTransaction);
    }

    private sealed class PrepareRequest((string Sql, bool IsTruncated) statement) : ProtocolRequest(RequestKind.Session, "PREPARE")
    {
        public (string Sql, bool IsTruncated) Statement => statement;
    }

    /// <summary>A command that runs no SQL.</summary>
    /// <param name="isLastPacket">Gets the first byte of each packet of the response.</param>
    private sealed class CommandRequest(Func<byte, bool> isLastPacket) : ProtocolRequest(RequestKind.Session, "command")
    {
        /// <summary>Stands for the rollback of a command that resets the session; null for other commands.</summary>
        public ProtocolRequest? Reset { get; init; }

        public bool IsLastPacket(byte first) => isLastPacket(first);
    }
}
