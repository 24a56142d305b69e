using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.Tests.Recordings;

public sealed class TableCatalogTests
{
    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void A_server_that_does_not_respond_leaves_a_doubt_if_its_tables_must_exist(bool createsAtFirstWrite, int expected)
    {
        var probe = new TableProbe(["db"], static (_, _) => throw new IOException("gone")) { CreatesAtFirstWrite = createsAtFirstWrite };
        var catalog = new TableCatalog([probe], new Dictionary<string, HashSet<string>> { ["db"] = ["shop"] });

        var doubts = catalog.FindMissing(Requests.Writing("orders"), []).ToList();

        Assert.Equal(expected, doubts.Count);
        Assert.All(doubts, doubt => Assert.Contains("Requests.Containing(\"orders\")", doubt.Remedy, StringComparison.Ordinal));
    }
}
