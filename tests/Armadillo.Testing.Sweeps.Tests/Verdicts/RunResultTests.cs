using Armadillo.Testing.Protocols;
using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

public sealed class RunResultTests
{
    private const string NewId = "0b7f3c52-6f0e-4a51-9d57-3f1f0a9c1e11";
    private const string OldId = "5d1c8e90-22b4-4c7a-8a3e-7be2c4d6f022";

    [Theory]
    [InlineData("POST", $"/mails/{NewId}", true, true)]
    [InlineData("POST", $"/mails/{NewId}", false, false)]
    [InlineData("POST", $"/mails/{OldId}", true, false)]
    [InlineData("POST", $"/orders/{NewId}/charges", true, false)]
    [InlineData("POST", "/mails", true, false)]
    [InlineData("PUT", "/stock/tea", false, true)]
    [InlineData("DELETE", "/stock/tea", false, true)]
    [InlineData("PATCH", "/stock/tea", false, false)]
    public void A_call_may_be_repeated_if_its_method_is_idempotent_or_a_relay_sends_it_under_the_id_of_a_new_record(
        string method, string path, bool followsPoll, bool mayBeRepeated)
    {
        var table = new RecordTable("outbox", "outbox");
        List<ResultRow> changes =
        [
            new(RowKind.Removed, "db", table, [("id", OldId)]), new(RowKind.Added, "db", table, [("id", OldId), ("next", NewId)]),
        ];
        var query = Log("db", "SELECT outbox", RequestRoute.Store);
        var call = Log("partner", $"{method} {path}", RequestRoute.Stub) with { Content = $"{path}\n" };

        var sent = RunResult.ListSent([query, call], changes, isPoll: _ => followsPoll);

        Assert.Equal(mayBeRepeated, Assert.Single(sent).MayBeRepeated);
    }

    private static LoggedRequest Log(string server, string name, RequestRoute route) => new(
        new WireRequest(1, 1, new RequestPattern(server, name, name), RequestKind.Write) { Route = route }, null, RequestFate.Completed);
}
