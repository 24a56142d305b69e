using Armadillo.Testing.Conformance;

namespace Armadillo.Testing.Tests.Baselines;

/// <summary>The conformance suite passes a kit that keeps the contract, and finds each way to break it.</summary>
public sealed class ResetConformanceTests
{
    [Fact]
    [Slow]
    public async Task A_correct_kit_passes_and_a_seed_repeats_its_rounds()
    {
        List<string>[] logs = [[], []];
        foreach (var log in logs)
        {
            var suite = new ResetConformance<FileServer>
            {
                Changes = [Write("row") with { IsFast = true }, Write("schema")],
                Rounds = 12,
                FaultShare = 0.5,
                Log = log.Add,
            };

            var result = await suite.RunAsync<FileSystem>();

            Assert.Equal(14, result.FastResets + result.SlowResets);
            Assert.True(result is { FastResets: > 1, SlowResets: > 1, Faults: >= 4 }, result.ToString());
        }

        Assert.Equal(logs[0], logs[1]);
    }

    [Theory]
    [InlineData("missed", false, @"Round 1 with seed 7 failed \(write missed\).*\n.*files: \+ missed-")]
    [InlineData("schema", true, "It did not take the fast path: slow reset of files")]
    public async Task A_kit_that_breaks_a_promise_fails(string name, bool isFast, string message)
    {
        var suite = new ResetConformance<FileServer> { Changes = [Write(name) with { IsFast = isFast }], Seed = 7 };

        Assert.Matches(message, (await Assert.ThrowsAsync<ResetConformanceException>(() => suite.RunAsync<FileSystem>())).Message);
    }

    [Fact]
    public async Task A_dump_that_does_not_show_a_change_fails()
    {
        var suite = new ResetConformance<FileServer>
        {
            Changes = [new("hide", static (server, _, token) => File.WriteAllTextAsync(server.GetPath("invisible"), "", token))],
        };

        var failure = await Assert.ThrowsAsync<ResetConformanceException>(() => suite.RunAsync<FileSystem>());

        Assert.Contains("The dump does not show the change", failure.Message, StringComparison.Ordinal);
    }

    private static StateChange<FileServer> Write(string kind) =>
        new($"write {kind}", (server, random, token) => File.WriteAllTextAsync(server.GetPath($"{kind}-x{random.Next()}"), "", token));
}
