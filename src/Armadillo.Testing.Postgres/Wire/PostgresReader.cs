using System.Buffers.Binary;
using System.Globalization;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Protocols.Injection;
using static Armadillo.Testing.Postgres.Wire.WireMessages;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>
/// Reads one connection. A request ends with Query or Sync, and its response with ReadyForQuery.
/// See https://www.postgresql.org/docs/current/protocol-message-formats.html.
/// </summary>
internal sealed class PostgresReader : ProtocolReader, IFailurePointReader
{
    private const int CancelRequest = 80877102;
    private const int SslRequest = 80877103;
    private const int GssRequest = 80877104;
    private const int MaxStartupLength = 10_000;

    /// <summary>Clients execute a portal right after they have bound it, so few have values at a time.</summary>
    private const int MaxBoundPortals = 32;

    private readonly ByteScanner _requests = new();
    private readonly ByteScanner _responses = new();
    private readonly SqlConversation _sql = new(SqlDialect.DollarQuotes) { ReportsStatements = true };
    private readonly StatementTexts<string> _statements = new();
    private readonly StatementTexts<string> _portals = new();

    /// <summary>The types of the parameters of each statement.</summary>
    private readonly StatementTexts<string> _types = new();

    /// <summary>The parameters of each portal.</summary>
    private readonly Dictionary<string, List<StatementValue>> _values = [];


    /// <summary>The process ID and the secret with which a client can cancel a statement of this connection.</summary>
    private byte[]? _key;
    private byte[]? _cancelledKey;
    private bool _hasStarted;
    private bool _awaitsEncryptionChoice;
    private bool _isLoggedIn;
    private bool _wasLastRequestSimple;

    /// <summary>Whether the client has executed a statement, and no message has made the server respond to it yet.</summary>
    private bool _hasExecuted;

    /// <summary>The request whose COPY is receiving data.</summary>
    private ProtocolRequest? _copy;

    private ProtocolRequest? _lastQuery;

    /// <summary>The request whose client has ended the data of a COPY before the server asked for it, as asyncpg does.</summary>
    private ProtocolRequest? _copyWithData;

    /// <summary>Whether a notice has said that the object of the current statement exists.</summary>
    private bool _isDuplicate;

    /// <summary>Whether the current response has rows that no command tag counts.</summary>
    private bool _hasSuspendedPortal;

    public string? Database { get; private set; }

    public bool IsWithinResponse => _responses.IsIncomplete;

    /// <summary>What the last response has said: I outside of a transaction, T inside, and E inside one that has failed.</summary>
    public char TransactionStatus { get; private set; } = 'I';

    /// <summary>Whether the server has got messages that it has not concluded with ReadyForQuery, as after a Flush.</summary>
    public bool AwaitsSync { get; private set; }

    public override ProtocolRequest? ReadRequest(ref ReadOnlySpan<byte> data)
    {
        if (!_hasStarted)
        {
            return ReadStartup(ref data);
        }

        _sql.NeedsDetails = NeedsDetails;
        _sql.NeedsFootprints = NeedsFootprints;
        while (_requests.TryReadMessage(ref data, HeaderLength, GetLength))
        {
            if (ReadClientMessage((char)_requests.Kept[0], _requests.Kept[HeaderLength..]) is { } request)
            {
                return request;
            }
        }

        return null;
    }

    public override ProtocolResponse? ReadResponse(ref ReadOnlySpan<byte> data, ProtocolRequest? request)
    {
        if (_awaitsEncryptionChoice && !data.IsEmpty)
        {
            if (data[0] != 'N')
            {
                throw new InvalidDataException(data[0] == 'G' ? "it uses GSS encryption" : "it uses TLS");
            }

            _awaitsEncryptionChoice = false;
            data = data[1..];
        }

        while (_responses.TryReadMessage(ref data, HeaderLength, GetLength))
        {
            if (ReadServerMessage((char)_responses.Kept[0], _responses.Kept[HeaderLength..], request) is { } response)
            {
                return response;
            }
        }

        return null;
    }

    public byte[] Amend(ProtocolRequest request, byte[] bytes)
    {
        AwaitsSync = true;
        return bytes;
    }

    /// <summary>Returns whether this connection was opened to cancel the statement of another.</summary>
    public bool Cancels(PostgresReader other) => _cancelledKey is not null && _cancelledKey.AsSpan().SequenceEqual(other._key);

    private static long GetStartupLength(ReadOnlySpan<byte> header)
    {
        var length = BinaryPrimitives.ReadInt32BigEndian(header);
        return length is >= 8 and <= MaxStartupLength
            ? length
            : throw new InvalidDataException(header[0] == 0x16 ? "it uses TLS" : "it does not speak the protocol of PostgreSQL");
    }

    /// <summary>
    /// The codes are duplicate_table, duplicate_schema and duplicate_object. A notice with a context is about a statement of a trigger.
    /// </summary>
    private static bool ReportsDuplicate(ReadOnlySpan<byte> notice) =>
        FindField(notice, 'C') is "42P07" or "42P06" or "42710" && FindField(notice, 'W') is null;

    private static Dictionary<string, string> ReadParameters(ReadOnlySpan<byte> startupParameters)
    {
        var parameters = new Dictionary<string, string>(StringComparer.Ordinal);
        while (!startupParameters.IsEmpty)
        {
            parameters[TakeString(ref startupParameters, out _)] = TakeString(ref startupParameters, out _);
        }

        return parameters;
    }

    private ProtocolRequest? ReadStartup(ref ReadOnlySpan<byte> data)
    {
        if (!_requests.TryReadMessage(ref data, sizeof(int), GetStartupLength))
        {
            return null;
        }

        var code = BinaryPrimitives.ReadInt32BigEndian(_requests.Kept[4..]);
        _awaitsEncryptionChoice = code is SslRequest or GssRequest;
        if (_awaitsEncryptionChoice)
        {
            return ProtocolRequest.Passing;
        }

        _hasStarted = true;
        if (code == CancelRequest)
        {
            _cancelledKey = _requests.Kept[8..].ToArray();
            return NeedsWholeRequests ? ProtocolRequest.CreatePassing("cancel", StatementRoles.None, "") : ProtocolRequest.Passing;
        }

        // A client that names no database gets that of its user.
        var parameters = ReadParameters(_requests.Kept[8..]);
        var user = parameters.GetValueOrDefault("user");
        Database = parameters.GetValueOrDefault("database") is { Length: > 0 } database ? database : user;
        return NeedsWholeRequests ? ProtocolRequest.CreatePassing("login", StatementRoles.Login, user ?? "") : ProtocolRequest.Passing;
    }

    private ProtocolRequest? ReadClientMessage(char type, ReadOnlySpan<byte> body)
    {
        switch (type)
        {
            case 'Q':
                _sql.AddStatements(TakeString(ref body, out var isQueryTruncated), isQueryTruncated);
                (_wasLastRequestSimple, _hasExecuted) = (true, false);
                return _lastQuery = _sql.EndRequest();
            case 'F':
                _sql.AddStatements("SELECT fastpath_function()");
                return _sql.EndRequest();
            case 'P':
                var name = TakeString(ref body, out _);
                var sql = TakeString(ref body, out var isTruncated);
                _statements.Set(name, (sql, isTruncated));
                _types.Set(name, (BoundValues.ReadTypes(body), false));
                return null;
            case 'B':
                Bind(body);
                return null;
            case 'E':
                var portal = TakeString(ref body, out _);
                var statement = _portals.Find(portal);
                var values = _values.GetValueOrDefault(portal) ?? (IReadOnlyList<StatementValue>)[];
                _sql.AddPreparedStatements(statement?.Sql, statement?.IsTruncated ?? false, values);
                _hasExecuted = true;
                return null;
            case 'H' when _hasExecuted:
                // The server runs the statement now, but only the Sync commits it and completes its response.
                _hasExecuted = false;
                return _sql.CreateFlush("flushed statement");
            case 'C' when body is [var kind, .. var rest]:
                var closed = TakeString(ref rest, out _);
                (kind == 'S' ? _statements : _portals).Set(closed, null);
                if (kind == 'S')
                {
                    _types.Set(closed, null);
                }

                return null;
            case 'D':
                return null;
            case 'S' when _copy is null:
                (_wasLastRequestSimple, _hasExecuted) = (false, false);
                return _sql.EndRequest(commitLength: HeaderLength);
            case 'c' or 'f' when _copy is not null:
                return EndCopy();
            case 'c' or 'f':
                _copyWithData = _lastQuery;
                return ProtocolRequest.Passing;
            default:
                // The client may wait for the server after these: a password, Flush, the data of a COPY.
                return ProtocolRequest.Passing;
        }
    }

    private void Bind(ReadOnlySpan<byte> body)
    {
        var portal = TakeString(ref body, out _);
        var name = TakeString(ref body, out _);
        var statement = _statements.Find(name);
        _portals.Set(portal, statement);
        _values.Remove(portal);
        if (NeedsDetails && statement is not null)
        {
            if (_values.Count >= MaxBoundPortals)
            {
                _values.Clear();
            }

            _values[portal] = BoundValues.Read(_types.Find(name)?.Sql ?? "", body);
        }
    }

    private ProtocolRequest EndCopy()
    {
        if (!_wasLastRequestSimple)
        {
            // The server has ignored the Sync of the request, and clients differ in how many they send afterwards.
            throw new InvalidDataException("it runs COPY FROM STDIN as a prepared statement");
        }

        var request = SqlConversation.Continue(_copy!);
        _copy = null;
        return request;
    }

    private ProtocolResponse? ReadServerMessage(char type, ReadOnlySpan<byte> body, ProtocolRequest? request)
    {
        if (type == 'Z')
        {
            TransactionStatus = (char)body[0];
            AwaitsSync = false;
        }

        switch (type)
        {
            case 'K':
                _key = body.ToArray();
                _sql.SessionId = BinaryPrimitives.ReadInt32BigEndian(body);
                break;
            case 'C':
                var tag = TakeString(ref body, out _);
                ReadCommandTag(tag.Split(' '));
                _sql.EndStatement(isCounted: tag is [.., >= '0' and <= '9']);
                _isDuplicate = false;
                break;
            case 's':
                // The portal has reached the number of rows that the client has asked for.
                _sql.EndStatement(isCounted: false);
                _hasSuspendedPortal = true;
                break;
            case 'N':
                _isDuplicate |= ReportsDuplicate(body);
                break;
            case 'E' when _isLoggedIn:
                _isDuplicate = false;
                _sql.SetError(FindField(body, 'C') ?? "");
                _sql.SetRolledBack();
                break;
            case 'G' when request is not null && request == _copyWithData:
                _copyWithData = null;
                break;
            case 'G' when request is not null:
                _copy = request;
                return new ProtocolResponse("ready for the data") { IsInTransaction = true, AsksForData = true };
            case 'W':
                throw new InvalidDataException("it streams replication data");
            case 'Z' when !_isLoggedIn:
                _isLoggedIn = true;
                break;
            case 'Z' when request is not null:
                return EndResponse(request, isInTransaction: body[0] != 'I');
            case 'Z' when _copy is not null:
                // The COPY has failed while the client was still sending its data.
                _sql.EndResponse(_copy, isInTransaction: body[0] != 'I');
                _copy = null;
                break;
        }

        return null;
    }

    private ProtocolResponse EndResponse(ProtocolRequest request, bool isInTransaction)
    {
        var response = _sql.EndResponse(request, isInTransaction);
        if (!_hasSuspendedPortal)
        {
            return response;
        }

        _hasSuspendedPortal = false;
        return response with { MayHaveUncountedRows = true };
    }

    private void ReadCommandTag(string[] words)
    {
        if (words is ["ROLLBACK"])
        {
            _sql.SetRolledBack();
        }
        else if (words is ["CREATE", ..] && _isDuplicate)
        {
            _sql.AddSkippedCreation();
        }
        else if (long.TryParse(words[^1], CultureInfo.InvariantCulture, out var rows))
        {
            if (words[0] is "INSERT" or "UPDATE" or "DELETE" or "MERGE")
            {
                _sql.AddAffectedRows(rows);
            }
            else
            {
                _sql.AddReturnedRows(rows);
            }
        }
    }
}
