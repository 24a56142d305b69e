using Armadillo.ArangodEmulator.Agency.Raft;

namespace Armadillo.ArangodEmulator.Tests.Agency.Raft;

public sealed class LogEntryTests
{
    [Fact]
    public void An_entry_that_has_forgotten_its_operations_reads_them_from_its_request()
    {
        var entry = new LogEntry(1, 1, "", 0, """{"/a":1}"""u8.ToArray()) { Operations = [] };

        entry.ForgetOperations();

        Assert.Single(entry.Operations);
    }
}
