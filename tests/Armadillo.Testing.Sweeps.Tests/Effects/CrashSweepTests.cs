using Armadillo.Testing.Postgres;

namespace Armadillo.Testing.Sweeps.Tests.Effects;

public sealed class CrashSweepTests(Shop shop, TestDatabase database) : IClassFixture<Shop>
{
    private readonly List<string> _output = [];

    private SweepOptions Options => new() { RecoveryTimeout = TimeSpan.Zero, Output = _output.Add };

    [Fact]
    public async Task A_failure_lists_the_steps_of_the_broken_point_and_how_to_replay_it()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(
            () => SweepAsync("/two-inserts", Options with { StopAtFirstFailure = true }));

        Assert.Equal(["after INSERT orders"], failure.BrokenPoints);
        Assert.StartsWith(
            "Writes to orders and add_line() without one transaction: SELECT add_line() is missing\n"
            + "The invariant is broken by a crash of web at 1 of 3 points. The sweep stopped there.\n\n"
            + "after INSERT orders: 1 orders, 0 lines\n",
            failure.Message,
            StringComparison.Ordinal);
        Assert.Matches(
            @"web → db +INSERT orders  \[1 row, response lost\]\n  ✖ web is killed\n    web restarts\n(.*\n)*    no further effect\n"
            + "  Replay: new SweepOptions { Only = \"after INSERT orders\" }\n\n.*\nFix: .*\nSee .*#writes-without-one-transaction.$",
            failure.Message);
        Assert.Equal("sweep: point 2 of 3, after INSERT orders", _output[^1]);
        var files = shop.Topology.Parts.BundleFiles.ToDictionary(file => Path.GetExtension(file.Key), file => file.Value.Path);
        var (diagram, events) = (await File.ReadAllTextAsync(files[".html"]), await File.ReadAllTextAsync(files[".txt"]));
        Assert.Contains(RunLog.ParseEvents(events), happened => happened is SweepEvent.ApplicationKilled);
        Assert.Contains("INSERT INTO orders DEFAULT VALUES <b>[1 row, response lost]</b>", diagram, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_point_is_refused_with_the_list()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => SweepAsync("/two-inserts", Options with { Only = "after DELETE x" }));

        Assert.EndsWith(
            "It passes:\n  - without INSERT orders\n  - after INSERT orders\n  - after SELECT add_line()",
            failure.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task A_transaction_has_two_points_and_a_client_that_retries_meets_the_new_process()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => shop.SweepAsync(
            shop["web"],
            async token =>
            {
                while (await Record.ExceptionAsync(() => shop["web"].HttpClient.PostAsync("/transaction", token)) is HttpRequestException)
                {
                    await Task.Delay(TimeSpan.FromMilliseconds(50), token);
                }
            },
            async _ => Assert.Equal(1, await database.CountAsync("orders")),
            Options));

        Assert.Equal(["after COMMIT (INSERT lines, INSERT orders)"], failure.BrokenPoints);
        Assert.Contains("at 1 of 2 points", failure.Message, StringComparison.Ordinal);
        Assert.Matches(@"web restarts\n(.*\n)*    web → db +COMMIT \(INSERT lines, INSERT orders\)  \[ok\]", failure.Message);
    }

    [Fact]
    [Slow]
    public async Task Parallel_writes_are_tried_in_each_order()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => SweepAsync("/parallel", Options));

        Assert.Equal(["without INSERT lines", "without INSERT orders"], failure.BrokenPoints.Order(StringComparer.Ordinal));
        Assert.Contains("without INSERT lines: 1 orders, 0 lines", failure.Message, StringComparison.Ordinal);
        Assert.Contains("without INSERT orders: 0 orders, 1 lines", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Traffic_that_bypasses_a_link_fails_the_sweep_until_it_is_accepted_and_a_pass_lists_it_and_the_marked_points()
    {
        var path = $"/marked?port={shop["db"].Endpoint!.Port}";

        var failure = await Assert.ThrowsAsync<SweepException>(() => SweepAsync(path, Options with { Only = "order-stored #1" }));
        await SweepAsync(path, Options with { Ignore = ["traffic of web to db"] });

        Assert.EndsWith("""Ignore = ["traffic of web to db"]""", failure.Message, StringComparison.Ordinal);
        Assert.Equal(
            """
            The invariant holds after a crash of web at 3 points:
              - without INSERT orders, INSERT lines
              - after INSERT orders, INSERT lines
              - order-stored #1
            Decided by a timer:
              - web counted as waiting for a held request after 0.15 s without work
            Not covered:
              - the traffic of web to db, which bypasses its link. Give it {db:address}.
              - files and memory, and work that a timer starts after the system has become idle
            """,
            _output[^1]);
    }

    [Fact]
    [Slow]
    public async Task Without_an_invariant_a_repetition_that_stores_twice_is_found()
    {
        var repeating = Options with { Only = "after COMMIT (INSERT lines, INSERT orders)", CallerRepeats = true };

        var twice = await Assert.ThrowsAsync<SweepException>(() => shop.SweepAsync(
            shop["web"], token => shop["web"].HttpClient.PostAsync("/transaction", new StringContent(""), token), repeating));

        Assert.Matches(@"\AWrite to (lines|orders) that a retry repeats: \1 has 1 row too many\n", twice.Message);
        Assert.Matches(@"but found  written to orders \(id=\*\d\)", twice.Message);
    }

    private Task<SweepSummary> SweepAsync(string path, SweepOptions options) => shop.SweepAsync(
        shop["web"],
        token => shop["web"].HttpClient.PostAsync(path, token),
        async _ =>
        {
            var (orders, lines) = (await database.CountAsync("orders"), await database.CountAsync("lines"));
            Assert.True(orders == lines, $"{orders} orders, {lines} lines");
        },
        options);
}
