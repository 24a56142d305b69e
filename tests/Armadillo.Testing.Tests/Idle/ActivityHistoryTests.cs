using Armadillo.Testing.Idle;

namespace Armadillo.Testing.Tests.Idle;

public sealed class ActivityHistoryTests
{
    [Theory]
    [InlineData(1, 10)]
    [InlineData(4, 40)]
    public void Computing_counts_as_a_heartbeat_later_on_an_overloaded_machine(double loadFactor, int expectedSeconds)
    {
        var history = new ActivityHistory(TimeSpan.FromMilliseconds(300), heartbeats: [], loadFactor);
        var sample = new ActivitySample();
        sample.AddComputing("worker");

        var seconds = Enumerable.Range(0, 100).First(second =>
        {
            history.Add("worker", sample, TimeSpan.FromSeconds(second));
            return history.NewHeartbeats.Count > 0;
        });

        Assert.Equal(expectedSeconds, seconds);
    }
}
