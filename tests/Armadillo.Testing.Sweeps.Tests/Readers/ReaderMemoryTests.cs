using System.Buffers.Binary;
using System.Text;
using Armadillo.Testing.MariaDb.Wire;
using Armadillo.Testing.MongoDb.Wire;
using Armadillo.Testing.Postgres.Wire;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.RabbitMq.Wire;
using Armadillo.Testing.Redis.Wire;
using Xunit.Sdk;

namespace Armadillo.Testing.Sweeps.Tests.Readers;

public sealed class ReaderMemoryTests
{
    private const int Size = 15_000_000;

    public static TheoryData<string> Protocols => ["HTTP", "PostgreSQL", "MariaDB", "MongoDB", "Redis", "RabbitMQ"];

    [Theory]
    [MemberData(nameof(Protocols))]
    public void A_reader_keeps_only_the_beginning_of_a_huge_request(string name)
    {
        var (protocol, start) = Create(name);
        var reader = protocol.CreateReader();
        var filler = new byte[10_000];
        Array.Fill(filler, (byte)' ');
        var before = GC.GetAllocatedBytesForCurrentThread();

        Feed(reader, start);
        var effects = Enumerable.Range(0, Size / filler.Length).Select(_ => Feed(reader, filler)).ToList();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, Size / 5);
        Assert.Equal(effects.Count - 1, effects.IndexOf(true));
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public void A_reader_reads_or_refuses_damaged_requests_and_never_stands_still(string name)
    {
        var (protocol, start) = Create(name);
        for (var seed = 0; seed < 500; seed++)
        {
            var random = new Random(seed);
            byte[] bytes = [.. start, .. new byte[200]];
            random.NextBytes(bytes.AsSpan(random.Next(start.Length)));

            // The links treat a connection as unreadable after any exception.
            var failure = Record.Exception(() => Feed(protocol.CreateReader(), bytes));

            Assert.True(failure is not XunitException, $"Seed {seed}: {failure?.Message}");
        }
    }

    /// <returns>Whether a request that may have an effect has ended.</returns>
    private static bool Feed(ProtocolReader reader, ReadOnlySpan<byte> data)
    {
        var mayHaveEffect = false;
        while (!data.IsEmpty)
        {
            var length = data.Length;
            var request = reader.ReadRequest(ref data);
            Assert.True(request is null ? data.IsEmpty : data.Length < length, "The reader makes no progress.");
            mayHaveEffect |= request is { MayHaveEffect: true };
        }

        return mayHaveEffect;
    }

    /// <summary>Returns a protocol, and a conversation that lacks only the last <see cref="Size"/> bytes of a write.</summary>
    private static (IWireProtocol Protocol, byte[] Start) Create(string name) => name switch
    {
        "HTTP" => (new HttpProtocol(), Encoding.ASCII.GetBytes($"POST / HTTP/1.1\r\nContent-Length: {Size}\r\n\r\n")),
        "PostgreSQL" => (new PostgresProtocol(), [.. Big(8), .. Big(3 << 16), (byte)'Q', .. Big(Size + 4)]),
        "MariaDB" => (new MariaDbProtocol(), [4, 0, 0, 1, .. Little(0x200), .. Little(Size + 1), 0x03]),
        "MongoDB" => (new MongoProtocol(), [.. Little(Size + 21), .. Little(1), .. Little(0), .. Little(2013), .. Little(0), 1]),
        "Redis" => (new RedisProtocol(), Encoding.ASCII.GetBytes($"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n${Size - 2}\r\n")),
        _ => (
            new AmqpProtocol(),
            [
                .. "AMQP\0\0\u0009\u0001"u8,
                2, 0, 1, .. Big(12), .. Big(60 << 16), .. Big(0), .. Big(Size - 1), 0xCE,
                3, 0, 1, .. Big(Size - 1),
            ]),
    };

    private static byte[] Big(int value) => Little(BinaryPrimitives.ReverseEndianness(value));

    private static byte[] Little(int value)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, value);
        return bytes;
    }
}
