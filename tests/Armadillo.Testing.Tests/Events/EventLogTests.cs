using System.Text;
using System.Text.Json;
using Armadillo.Testing.Events;
using Armadillo.Testing.Tests.Time;

namespace Armadillo.Testing.Tests.Events;

public sealed class EventLogTests
{
    private readonly ManualTime _time = new();

    [Fact]
    public void Events_have_a_sequence_number_timestamps_and_the_current_test()
    {
        var log = new EventLog(_time);
        log.Append(new Note("first"));
        _time.Advance(TimeSpan.FromSeconds(2));
        log.CurrentTest = "some test";
        var second = log.Append(new Note("second") { Instance = "a" });

        Assert.Equal([1L, 2L], log.Events.Select(e => e.Sequence));
        Assert.Equal(TimeSpan.FromSeconds(2), second.Elapsed);
        Assert.Equal(_time.GetUtcNow(), second.Time);
        Assert.Equal(("a", "some test"), (second.Instance, second.Test));
        Assert.Null(log.Events[0].Test);
    }

    [Fact]
    public async Task Subscribers_receive_events_from_many_threads_in_order()
    {
        var log = new EventLog(_time);
        var seen = new List<long>();
        var subscription = log.Subscribe(e => seen.Add(e.Sequence));

        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(() =>
        {
            for (var i = 0; i < 500; i++)
            {
                log.Append(new Note("x"));
            }
        })));

        subscription.Dispose();
        Assert.Equal(Enumerable.Range(1, 2000).Select(n => (long)n), seen);
        Assert.Equal(seen, log.Events.Select(e => e.Sequence));
    }

    [Fact]
    public void A_disposed_subscription_receives_no_more_events_and_a_snapshot_does_not_change()
    {
        var log = new EventLog(_time);
        var seen = 0;
        var subscription = log.Subscribe(_ => seen++);
        log.Append(new Note("one"));
        var snapshot = log.Events;
        subscription.Dispose();
        log.Append(new Note("two"));

        Assert.Equal(1, seen);
        Assert.Single(snapshot);
    }

    [Fact]
    [Slow]
    public void Every_kind_of_event_round_trips_through_JSON_lines()
    {
        var log = new EventLog(_time) { CurrentTest = "test \"quoted\"" };
        LifecycleEvent[] all =
        [
            new TopologyStateChanged("Created", "Starting"),
            new InstancePlanned("127.0.0.1:1", "/tmp/a b") { Instance = "a" },
            new InstanceStateChanged("Created", "Starting", null) { Instance = "a" },
            new InstanceStateChanged("Starting", "Crashed", "why\nnot") { Instance = "a" },
            new InstanceLaunched(7) { Instance = "a" },
            new InstanceExited("exit code 3", WasRequested: false) { Instance = "a" },
            new InstanceCrashed("a crashed") { Instance = "a" },
            new ConditionObserved("c", "seen 🦔"),
            new ConditionMet("c", "seen", TimeSpan.FromMilliseconds(1234.5)),
            new InstanceRetried("run", 1, 3, TimeSpan.FromMilliseconds(200), "exit code 1") { Instance = "a" },
            new HealthChanged("Healthy", "Unhealthy", "no answer") { Instance = "a" },
            new FaultChanged("kill") { Instance = "a" },
            new LinkFaultApplied("partition of a from b"),
            new LinkFaultTookEffect("partition of a from b", "a connection from a to b"),
            new LinkHealed("partition of a from b", TimeSpan.FromMilliseconds(17.5)) { AffectedConnections = 2, AffectedBytes = 80 },
            new AlertRaised(AlertKind.StopTimeout, "a did not stop") { Instance = "a" },
            new Note("größer\r\n"),
            new TestStarted(),
            new TestEnded("Passed"),
        ];
        foreach (var happened in all)
        {
            _time.Advance(TimeSpan.FromMilliseconds(17));
            log.Append(happened);
        }

        using var stream = new MemoryStream();
        log.WriteJsonLines(stream);
        var lines = Encoding.UTF8.GetString(stream.ToArray()).Split('\n');

        Assert.Equal("", lines[^1]);
        Assert.All(lines[..^1], line => Assert.StartsWith("{\"kind\":\"", line, StringComparison.Ordinal));
        Assert.Equal(log.Events, lines[..^1].Select(line => JsonSerializer.Deserialize<LifecycleEvent>(line, JsonSerializerOptions.Web)));
        Assert.Equal(
            typeof(LifecycleEvent).Assembly.GetTypes().Where(t => t.IsSubclassOf(typeof(LifecycleEvent))).Select(t => t.Name).Order(),
            all.Select(e => e.GetType().Name).Distinct().Order());
    }
}
