using System.Text;
using Armadillo.ArangodEmulator.Agency.Raft;

namespace Armadillo.ArangodEmulator.Tests.Agency.Raft;

public sealed class LogEntryTests
{
    [Fact]
    public void A_compressed_entry_returns_its_request_to_the_letter()
    {
        var request = Encoding.UTF8.GetBytes($$"""{ "/a": "{{new string('x', 1000)}}" }""");
        var entry = new LogEntry(1, 1, "", 0, request);

        entry.Compress();
        entry.Compress();

        Assert.NotSame(request, entry.Request);
        Assert.Equal(request, entry.Request);
        Assert.Single(entry.Operations);
    }
}
