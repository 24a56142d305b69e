using System.Buffers;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Tests;

public sealed class ReplyParserTests
{
    [Fact]
    public void Replies_are_the_same_however_their_bytes_arrive()
    {
        var sent = "*3\r\n$4\r\na\r\nb\r\n*2\r\n*0\r\n$-1\r\n%1\r\n+key\r\n:7\r\n-ERR no\r\n>2\r\n$0\r\n\r\n_\r\n"u8.ToArray();
        Reply[] expected =
        [
            List(new("a\r\nb"u8.ToArray()), List(List(), new()), List(new("key"u8.ToArray()), new("7"u8.ToArray()))),
            new(Error: "ERR no"),
            List(new(Bytes: []), new()),
        ];

        for (var size = 1; size <= sent.Length; size++)
        {
            var parser = new ReplyParser();
            var replies = new List<Reply>();
            var rest = ReadOnlySequence<byte>.Empty;
            foreach (var part in sent.Chunk(size))
            {
                rest = new ReadOnlySequence<byte>([.. rest.ToArray(), .. part]);
                while (parser.Read(ref rest) is { } reply)
                {
                    replies.Add(reply);
                }
            }

            Assert.Equal(expected, replies, (one, other) => one.HasContentOf(other));
            Assert.True(rest.IsEmpty);
        }
    }

    [Fact]
    public void Replies_that_print_the_same_text_may_have_other_content()
    {
        Reply[] replies = [new(), new(Bytes: []), List(), List(new Reply()), new([0xFE]), new([0xFF]), new(Error: "")];

        Assert.All(replies, reply => Assert.Same(reply, Assert.Single(replies, reply.HasContentOf)));
    }

    private static Reply List(params Reply[] items) => new(Items: items);
}
