using StackExchange.Redis;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

/// <summary>The group of a Redis key is rewritten, and then serves as the name of a table.</summary>
[Collection(nameof(Stores))]
public sealed class SecretKeyTests(Stores stores)
{
    private static readonly string[] _keys =
        [Stores.Password, $"{Stores.Password}:1", $"hook:{Stores.Password}", $"hook-{Stores.Password}", $"hook_{Stores.Password}_sent"];

    private readonly List<string> _lines = [];

    [Fact]
    public async Task A_passing_sweep_prints_no_password_that_is_part_of_a_key()
    {
        await using var redis = await ConnectAsync();

        var points = await stores.SweepLostResponsesAsync(
            async _ =>
            {
                foreach (var key in _keys)
                {
                    await RetryAsync(() => redis.GetDatabase().StringSetAsync(key, $"{Guid.NewGuid()}"));
                }
            },
            new SweepOptions { RecoveryTimeout = TimeSpan.Zero, Output = _lines.Add });

        var summary = points;
        AssertHidden([.. _lines, .. points, $"{summary}", .. summary.Accepted, .. summary.NotCovered]);
        Assert.Contains(points, point => point.StartsWith("after SET hook:", StringComparison.Ordinal));
        AssertHidden([.. summary.Compared, .. summary.Masked, .. summary.WrittenAgain]);
    }

    [Fact]
    public async Task A_failing_sweep_prints_no_password_that_is_part_of_a_key()
    {
        await using var redis = await ConnectAsync();

        var failure = await Assert.ThrowsAsync<SweepException>(() => stores.SweepLostResponsesAsync(
            async _ =>
            {
                foreach (var key in _keys)
                {
                    await RetryAsync(() => redis.GetDatabase().StringIncrementAsync(key));
                }
            },
            new SweepOptions { RecoveryTimeout = TimeSpan.Zero, Output = _lines.Add }));

        Assert.NotEmpty(failure.BrokenPoints);
        AssertHidden([.. _lines, .. failure.BrokenPoints, $"{failure}"]);
    }

    private static async Task RetryAsync(Func<Task> send)
    {
        try
        {
            await send();
        }
        catch (RedisConnectionException)
        {
            await send();
        }
    }

    private static void AssertHidden(IEnumerable<string> texts) => Assert.All(
        texts.SelectMany(text => text.Split('\n')), line => Assert.DoesNotMatch("(?i)quiet-me|meadow", line));

    private Task<ConnectionMultiplexer> ConnectAsync() => ConnectionMultiplexer.ConnectAsync(stores["cache"].Access["connectionString"]);
}
