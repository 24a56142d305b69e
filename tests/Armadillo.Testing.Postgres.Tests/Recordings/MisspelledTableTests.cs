using Armadillo.Testing.Postgres.Tests.FailurePoints;
using Armadillo.Testing.RequestFailures;

namespace Armadillo.Testing.Postgres.Tests.Recordings;

[Needs("pgbouncer")]
[ExclusiveAccess]
[Collection(nameof(ObservedBank))]
public sealed class MisspelledTableTests(TestDatabase database)
{
    [Theory]
    [InlineData("Order", "named 'Order'. Write \"orders\"")]
    [InlineData("purchases", "named 'purchases'. Correct the name")]
    [InlineData("purchase*", "named 'purchase*'")]
    [InlineData("domains", "named 'domains'")]
    [InlineData("Orders", null)]
    [InlineData("pay*", null)]
    [InlineData("payments", null)]
    [InlineData("public.\"payments\"", null)]
    [InlineData("information_schema.tables", null)]
    public async Task A_selection_fails_if_its_table_does_not_exist(string selected, string? message)
    {
        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync("SELECT * FROM orders"));

        var failure = Record.Exception(() => sent.AssertAtMost(1, Requests.Reading(selected).And(Requests.Containing("FROM"))));

        Assert.Equal(message is null, failure is null);
        Assert.Contains(message ?? "", failure?.Message ?? "", StringComparison.Ordinal);
    }
}
