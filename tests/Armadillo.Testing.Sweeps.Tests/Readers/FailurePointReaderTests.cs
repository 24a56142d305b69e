using System.Text;
using Armadillo.Testing.MariaDb.Wire;
using Armadillo.Testing.Postgres.Wire;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Protocols.Injection;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.Sweeps.Tests.Readers;

/// <summary>What the drivers of other languages send, and those of .NET do not.</summary>
public sealed class FailurePointReaderTests
{
    [Fact]
    public void A_flushed_statement_of_PostgreSQL_is_new_only_once()
    {
        var reader = new PostgresProtocol().CreateReader();
        Read(reader, [0, 0, 0, 9, 0, 3, 0, 0, 0]);

        var flush = Read(reader, [.. Execute("INSERT INTO a VALUES (1)"), .. Execute("INSERT INTO b VALUES (1)"), .. Message('H', "")]);
        var sync = Read(reader, [.. Execute("INSERT INTO c VALUES (1)"), .. Message('S', "")]);

        Assert.Equal([("a", 0), ("b", 1)], flush.NewStatements.Select(statement => (statement.Tables[0].Table, statement.TextIndex)));
        Assert.Equal([("c", 0)], sync.NewStatements.Select(statement => (statement.Tables[0].Table, statement.TextIndex)));
        Assert.Equal(3, sync.Statements.Count);

        static byte[] Execute(string sql) =>
            [.. Message('P', $"\0{sql}\0\0\0"), .. Message('B', new('\0', 8)), .. Message('E', new('\0', 5))];
    }

    [Fact]
    public void A_COPY_whose_data_has_come_unasked_has_one_response()
    {
        var reader = new PostgresProtocol().CreateReader();
        Read(reader, [0, 0, 0, 9, 0, 3, 0, 0, 0]);
        Respond(reader, null, Message('Z', "I"));
        var copy = Read(reader, Message('Q', "COPY a FROM STDIN\0"));
        Read(reader, Message('d', "1\n"));
        Read(reader, Message('c', ""));

        var response = Respond(reader, copy, [.. Message('G', "\0\0\0"), .. Message('C', "COPY 1\0"), .. Message('Z', "I")]);

        Assert.True(response is { AsksForData: false, HasEffect: true });
    }

    [Fact]
    public void An_execution_that_follows_its_preparation_at_once_has_its_values()
    {
        var reader = new MariaDbProtocol().CreateReader();
        Read(reader, Packet(1, [0, 0, 0, 1, .. new byte[28]]));
        Read(reader, Packet(0, [0x16, .. "INSERT INTO a VALUES ('?', /* ? */ ?)"u8]));

        var execution = Read(reader, Packet(0, [0x17, 255, 255, 255, 255, 0, 1, 0, 0, 0, 0, 1, 0xFD, 0, 3, .. "tea"u8]));

        Assert.Equal([0], Requests.Containing("tea").Select(execution));
    }

    [Fact]
    public void MariaDB_gets_the_types_of_an_execution_that_has_failed_with_the_next_one()
    {
        var reader = new MariaDbProtocol().CreateReader();
        Respond(reader, null, Packet(0, [10, .. "11-MariaDB\0"u8, 1, 0, 0, 0]));
        Read(reader, Packet(1, [0, 0, 0, 1, .. new byte[28]]));
        var prepare = Read(reader, Packet(0, [0x16, .. "INSERT INTO a VALUES (?)"u8]));
        Respond(reader, prepare, [.. Packet(1, [0, 1, 0, 0, 0, 0, 0, 1, 0]), .. Packet(2, [3])]);
        byte[] head = [0x17, 1, 0, 0, 0, 0, 1, 0, 0, 0, 0];
        var (withTypes, without) = (Packet(0, [.. head, 1, 1, 0, 7]), Packet(0, [.. head, 0, 8]));

        MariaDbErrors.Deadlock.Error!.Inject(new ErrorSite(reader, Read(reader, withTypes), withTypes, [0]));

        var own = (IFailurePointReader)reader;
        Assert.Equal(Packet(0, [.. head, 1, 1, 0, 8]), own.Amend(Read(reader, without), without));
        Assert.Equal(without, own.Amend(Read(reader, without), without));
    }

    [Theory]
    [InlineData("A 'é;'; B; C", 1, "A 'é;';X; C")]
    [InlineData("/*!50000 A */; B", 0, "X; B")]
    [InlineData(";; A; -- B;\n C", 1, ";; A;X")]
    public void One_statement_of_a_text_is_replaced(string sql, int index, string expected) => Assert.Equal(
        expected,
        Encoding.UTF8.GetString(SqlRewriting.ReplaceStatement(Encoding.UTF8.GetBytes(sql), SqlDialect.Backticks, index, "X")));

    [Theory]
    [InlineData("BEGIN NOT ATOMIC DO 1; DELETE FROM a; END")]
    [InlineData("IF 1 THEN DO 1; DELETE FROM a; END IF")]
    [InlineData("LOAD DATA LOCAL INFILE 'f' INTO TABLE b; DELETE FROM a")]
    public void A_statement_within_a_block_or_after_an_upload_is_not_replaced(string sql) => Assert.Throws<NotSupportedException>(
        () => SqlRewriting.ReplaceStatement(Encoding.UTF8.GetBytes(sql), SqlDialect.Backticks, 1, "X"));

    private static ProtocolRequest Read(ProtocolReader reader, ReadOnlySpan<byte> bytes) => reader.ReadRequest(ref bytes)!;

    private static ProtocolResponse? Respond(ProtocolReader reader, ProtocolRequest? request, ReadOnlySpan<byte> bytes) =>
        reader.ReadResponse(ref bytes, request);

    private static byte[] Message(char type, string body) =>
        [(byte)type, 0, 0, 0, (byte)(body.Length + 4), .. Encoding.ASCII.GetBytes(body)];

    private static byte[] Packet(byte number, byte[] payload) => [(byte)payload.Length, 0, 0, number, .. payload];
}
