using Armadillo.Testing.Postgres.Tests.FailurePoints;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.Postgres.Tests.Recordings;

[Needs("pgbouncer")]
[ExclusiveAccess]
[Collection(nameof(ObservedBank))]
public sealed class MisspelledTableTests(TestDatabase database)
{
    [Theory]
    [InlineData("Order", "orders")]
    [InlineData("ordres", "orders")]
    [InlineData("Orders", null)]
    [InlineData("order*", null)]
    [InlineData("payments", null)]
    public async Task Only_a_name_that_nearly_matches_is_suspect(string selected, string? similar)
    {
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync("SELECT * FROM orders"));

        Assert.Equal(similar, sent.FindSimilarTable(Requests.Reading(selected)));
    }
}
