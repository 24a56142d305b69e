using Armadillo.Testing.Sweeps.Suites;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class RecordingErrorTests
{
    [Theory]
    [InlineData("before", "POST /orders")]
    [InlineData("after", "POST /orders")]
    [InlineData("within", "a request to Shop")]
    public async Task An_error_in_the_recording_is_a_gap_and_the_application_gets_the_request_once(string moment, string row)
    {
        var ledger = new SuiteLedger(new ArmadilloOptions { Sweep = "lost-responses" });
        var passCount = 0;

        await UnwatchedRequests.RecordOrAddAsync(
            ledger,
            "Shop",
            async () =>
            {
                passCount++;
                await FailAtAsync("within");
                return ("POST /orders", "POST", "/orders", 200, "", null, [], null!, () => [], null);
            },
            async passAsync =>
            {
                await FailAtAsync("before");
                await passAsync();
                await FailAtAsync("after");
            });

        Assert.Equal((1, 1, row), (passCount, ledger.Counts.LeftOut, Assert.Single(ledger.ListRows()).Name));

        Task FailAtAsync(string now) => now == moment ? Task.FromException(new FormatException()) : Task.CompletedTask;
    }
}
