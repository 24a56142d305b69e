using System.Text;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Tests.Readers;

public sealed class HttpReaderTests
{
    [Fact]
    public void The_reader_finds_the_effects_in_any_slicing()
    {
        string[] conversation =
        [
            "POST /orders/17?token=secret HTTP/1.1\r\nContent-Length: 18\r\n\r\nGET /no HTTP/1.1\r\n",
            "HTTP/1.1 201 Created\r\nTransfer-Encoding: chunked\r\n\r\n11;a=b\r\nHTTP/1.1 500 No\r\n\r\n0\r\nTrailer: x\r\n\r\n",
            "HEAD /orders HTTP/1.1\r\n\r\nDELETE /orders/0a1b2c3d HTTP/1.1\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: 999\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n",
            "PUT /files/v2 HTTP/1.1\r\nexpect: 100-continue\r\ntransfer-encoding: chunked\r\n\r\n",
            "HTTP/1.1 100 Continue\r\n\r\n",
            "2\r\nab\r\n0\r\n\r\n",
            "HTTP/1.1 500 Failed\r\nContent-Length: 2\r\n\r\nno",
            "GET /events HTTP/1.1\r\n\r\n",
            "HTTP/1.1 200 OK\r\n\r\nan endless stream",
        ];

        var lines = Transcript.Read(
            () => new HttpProtocol(), [.. conversation.Select((text, index) => (0, index % 2 == 0, Encoding.ASCII.GetBytes(text)))]);

        Assert.Equal(
            ["! POST /orders/*: 201", "HEAD /orders: 200", "! DELETE /orders/*: 204", "! PUT /files/v2: 500", "GET /events: 200"], lines);
    }

    [Theory]
    [InlineData("", 70_000)]
    [InlineData("Expect: 100-continue\r\n", 10)]
    [InlineData("Transfer-Encoding: chunked\r\n", 70_000)]
    [InlineData("", 3 * ContentBuffer.Capacity)]
    public void Each_byte_of_a_body_counts_whatever_its_size(string header, int length)
    {
        string? Read(int position, int sliceLength)
        {
            var body = new string('a', position) + '\u00FF' + new string('a', length - position - 1);
            var isChunked = header.Contains("chunked", StringComparison.Ordinal);
            var text = isChunked ? $"\r\n{length:x}\r\n{body}\r\n0\r\n\r\n" : $"Content-Length: {length}\r\n\r\n{body}";
            var (reader, requests) = (new HttpReader(), new List<ProtocolRequest?>());
            foreach (var slice in Encoding.Latin1.GetBytes($"POST /letters HTTP/1.1\r\n{header}{text}").Chunk(sliceLength))
            {
                for (ReadOnlySpan<byte> data = slice; !data.IsEmpty;)
                {
                    requests.Add(reader.ReadRequest(ref data));
                }
            }

            return requests.OfType<ProtocolRequest>().First().Content;
        }

        Assert.Equal(Read(0, 1000), Read(0, 777));
        Assert.Distinct([Read(0, 1000), Read(1, 1000), Read(length / 2, 1000), Read(length - 1, 1000)]);
        Assert.True(length > ContentBuffer.Capacity || Read(0, 9)!.Length == "/letters\n".Length + length);
    }

    [Theory]
    [InlineData("\u0016\u0003\u0001", "it uses TLS")]
    [InlineData("PRI * HTTP/2.0\r\n", "it uses HTTP/2")]
    [InlineData("\0\0\0\u0008", "its protocol is unknown")]
    [InlineData("HELO there\r\n", "its protocol is unknown")]
    public void The_reader_gives_up_on_other_protocols_without_waiting_for_more(string start, string reason)
    {
        var failure = Assert.Throws<InvalidDataException>(() =>
        {
            ReadOnlySpan<byte> data = Encoding.ASCII.GetBytes(start);
            new HttpReader().ReadRequest(ref data);
        });

        Assert.Equal(reason, failure.Message);
    }
}

internal sealed class HttpProtocol : IWireProtocol
{
    public ProtocolReader CreateReader() => new HttpReader();
}
