using System.Buffers;
using System.Text;
using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>
/// Makes the server fail at one statement with <c>SIGNAL</c>, and replaces its error. That keeps the transaction and skips the rest of the
/// request. What else the real error would have done follows as commands of their own, before the client gets the error.
/// </summary>
internal sealed class MariaDbInjection : PacketInjection
{
    private const byte Execute = 0x17;
    private const byte ResetStatement = 0x1A;
    private const byte CursorFlags = 0x07;

    private readonly MariaDbReader _reader;
    private readonly byte[] _error;
    private readonly bool _rollsBack;
    private readonly Queue<byte[]> _followUps = [];

    /// <summary>The sequence number of the server's error; null before it has come.</summary>
    private byte? _sequenceNumber;

    private MariaDbInjection(byte[] substitute, MariaDbReader reader, byte[] error, bool rollsBack)
        : base(substitute) => (_reader, _error, _rollsBack) = (reader, error, rollsBack);

    /// <summary>Null when the error replaces the whole statement.</summary>
    private ResultCut? Cut { get; init; }

    /// <param name="site">The statement.</param>
    /// <param name="error">The payload of the error that the client gets.</param>
    /// <param name="rollsBack">Whether the error rolls back the whole transaction.</param>
    /// <param name="endsConnection">Whether the server closes the connection after it.</param>
    public static MariaDbInjection Create(ErrorSite site, byte[] error, bool rollsBack, bool endsConnection)
    {
        var reader = (MariaDbReader)site.Reader;
        var command = site.Bytes.Span[PacketScanner.HeaderLength];
        var body = site.Bytes.Span[(PacketScanner.HeaderLength + 1)..];
        var substitute = command == Query
            ? RewriteQuery(body, reader, sql => SqlRewriting.ReplaceStatement(sql, SqlDialect.Backticks, site.Indexes[0], Signal))
            : ComposeQuery(Signal, reader);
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

        injection.AddRollback();
        return injection;
    }

    /// <summary>Lets the statement run, and puts the error in place of what follows its first rows.</summary>
    public static MariaDbInjection CreateAfterRows(ErrorSite site, int rowCount, byte[] error, bool rollsBack, bool endsConnection)
    {
        var reader = (MariaDbReader)site.Reader;
        var command = site.Bytes.Span[PacketScanner.HeaderLength];
        var body = site.Bytes.Span[(PacketScanner.HeaderLength + 1)..];
        if (command == Execute && (body[sizeof(uint)] & CursorFlags) != 0)
        {
            throw new NotSupportedException("its client fetches the rows through a cursor");
        }

        var index = site.Indexes[0];

        // MySql.Data cannot read an error in a result that has announced another one, so nothing is appended without need.
        var isLast = command != Query
            || (index == site.Request.NewStatements.Count - 1 && (!reader.AllowsBatches || EndsWith(body, site.Statement.Source)));
        var substitute = isLast
            ? reader.Amend(site.Request, site.Bytes.ToArray())
            : RewriteQuery(body, reader, sql => SqlRewriting.SurroundStatement(sql, SqlDialect.Backticks, index, [], [Signal]));
        var injection = new MariaDbInjection(substitute, reader, error, rollsBack)
        {
            HoldsLaterRequests = true,
            EndsConnection = endsConnection,
            Cut = new ResultCut(new ResultParts(reader.SendsEof), index, rowCount, isLast),
        };
        injection.AddRollback();
        return injection;
    }

    /// <summary>Even a comment after the last semicolon has a result of its own.</summary>
    private static bool EndsWith(ReadOnlySpan<byte> query, string? statement) =>
        statement is not null && query.TrimEnd("; \t\r\n"u8).EndsWith(Encoding.UTF8.GetBytes(statement.TrimEnd()));

    protected override bool Forward(ReadOnlySpan<byte> packet, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
    {
        if (_sequenceNumber is null)
        {
            var isLast = Cut?.Read(Scanner) ?? IsError;
            var isHidden = Cut is null ? IsSignal : Cut.SequenceNumber is not null;
            if (!isHidden)
            {
                toClient.Write(packet);
                return isLast;
            }

            if (!isLast)
            {
                return false;
            }
        }

        var isResponseToRollback = _sequenceNumber is not null && _rollsBack && _followUps.Count == 0;
        _sequenceNumber ??= Cut?.SequenceNumber ?? Scanner.SequenceNumber;
        if (_followUps.TryDequeue(out var followUp))
        {
            toServer.Write(followUp);
            return false;
        }

        if (isResponseToRollback && IsError)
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

    private static byte[] RewriteQuery(ReadOnlySpan<byte> body, MariaDbReader reader, Func<ReadOnlySpan<byte>, byte[]> rewrite)
    {
        var sql = body;
        if (!reader.TrySkipAttributes(ref sql))
        {
            throw new NotSupportedException("it has query attributes that are no strings");
        }

        return PacketScanner.Compose(sequenceNumber: 0, [Query, .. body[..^sql.Length], .. rewrite(sql)]);
    }

    private void AddRollback()
    {
        if (_rollsBack)
        {
            // The setting completion_type could make a plain rollback begin a transaction, or close the connection.
            _followUps.Enqueue(ComposeQuery("ROLLBACK AND NO CHAIN NO RELEASE", _reader));
        }
    }
}
