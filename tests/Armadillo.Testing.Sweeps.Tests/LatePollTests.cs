using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Armadillo.Testing.Sweeps.Tests;

/// <summary>
/// A sweep that has not learned the poll of an outbox relay does not wait for the relay, and passes a buggy one. Each relay here is silent
/// until the system counts as idle, and then keeps polling, so a sweep that is delayed still sees it.
/// </summary>
[Needs("postgres")]
[Slow]
public sealed class LatePollTests
{
    private const string LearnedPoll = "housekeeping, which also happens without the action: UPDATE heartbeats";

    [Fact]
    public async Task The_poll_of_a_relay_is_learned_although_it_was_stalled_during_an_earlier_sweep()
    {
        // The system is idle after 0.3 s, and is then watched for 3.6 s.
        await using var outbox = new Outbox(quietPeriod: TimeSpan.FromMilliseconds(300), timeoutMultiplier: 3);
        await outbox.StartAsync();
        using var relay = new Relay(outbox.ConnectionString, firstPoll: TimeSpan.FromSeconds(1.5));

        var whileStalled = await SweepAsync(outbox, relay, new SweepOptions());
        relay.Resume();
        var afterwards = await SweepAsync(outbox, relay, new SweepOptions());

        Assert.DoesNotContain(LearnedPoll, whileStalled, StringComparison.Ordinal);
        Assert.Contains(LearnedPoll, afterwards, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_slow_first_poll_is_learned_because_the_wait_for_an_idle_system_does_not_count_as_watching()
    {
        // The system is idle 2 s after the reset, and is then watched for 2.4 s. The poll comes in the middle of that time.
        await using var outbox = new Outbox(quietPeriod: TimeSpan.FromSeconds(2), timeoutMultiplier: 1);
        await outbox.StartAsync();
        using var relay = new Relay(outbox.ConnectionString, firstPoll: TimeSpan.FromSeconds(3.2));

        var summary = await SweepAsync(outbox, relay, new SweepOptions { Arrange = ResumeAsync });

        Assert.Contains(LearnedPoll, summary, StringComparison.Ordinal);

        Task ResumeAsync(CancellationToken cancellationToken)
        {
            relay.Resume();
            return Task.CompletedTask;
        }
    }

    /// <returns>The summary.</returns>
    private static async Task<string> SweepAsync(Outbox outbox, Relay relay, SweepOptions options)
    {
        var output = new List<string>();
        await outbox.SweepLostResponsesAsync(ChargeWithRetryAsync, _ => Task.CompletedTask, options with { Output = OnOutput });
        return output[^1];

        // A sweep that has missed the poll would take each one for an effect of the action, and go on for many minutes.
        void OnOutput(string line)
        {
            var isRecording = line.EndsWith("recording the action", StringComparison.Ordinal);
            Assert.False(isRecording && relay.IsFirstPollPending, "The sweep has stopped watching before the first poll.");
            output.Add(line);
        }

        async Task ChargeWithRetryAsync(CancellationToken cancellationToken)
        {
            if (await Record.ExceptionAsync(() => ChargeAsync(cancellationToken)) is not null)
            {
                await ChargeAsync(cancellationToken);
            }
        }

        async Task ChargeAsync(CancellationToken cancellationToken)
        {
            await using var connection = new NpgsqlConnection($"{outbox.ConnectionString};Pooling=false");
            await connection.OpenAsync(cancellationToken);
            await using var command = new NpgsqlCommand("INSERT INTO charges VALUES ('sale') ON CONFLICT DO NOTHING", connection);
            await command.ExecuteNonQueryAsync(cancellationToken);
        }
    }

    [ObserveConnections]
    private sealed class Outbox(TimeSpan quietPeriod, double timeoutMultiplier)
        : SystemFixture(Schema.Database with { ExcludeFromReset = ["heartbeats"] })
    {
        public string ConnectionString => this["db"].Access["connectionString"];

        protected override void ConfigureServices(IServiceCollection services) => services
            .Configure<ArmadilloOptions>(options => options.TimeoutMultiplier = timeoutMultiplier)
            .Configure<TestOptions>(options => options.QuietPeriod = quietPeriod);
    }

    /// <summary>Renews its lease with each poll. It has its own thread and an open connection, so a busy pool cannot delay it.</summary>
    private sealed class Relay : IDisposable
    {
        private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(100);

        private readonly ManualResetEventSlim _resumed = new();
        private readonly ManualResetEventSlim _stopped = new();
        private readonly NpgsqlConnection _connection;
        private readonly Thread _thread;
        private volatile bool _hasPolled;

        public Relay(string connectionString, TimeSpan firstPoll)
        {
            _connection = new NpgsqlConnection($"{connectionString};Pooling=false");
            Poll();
            _thread = new Thread(() => Run(firstPoll)) { IsBackground = true };
            _thread.Start();
        }

        public bool IsFirstPollPending => _resumed.IsSet && !_hasPolled;

        public void Resume() => _resumed.Set();

        public void Dispose()
        {
            _stopped.Set();
            _resumed.Set();
            _thread.Join();
            _connection.Dispose();
            _resumed.Dispose();
            _stopped.Dispose();
        }

        private void Run(TimeSpan firstPoll)
        {
            _resumed.Wait();
            for (var pause = firstPoll; !_stopped.Wait(pause); pause = _interval)
            {
                _hasPolled = true;
                Poll();
            }
        }

        private void Poll()
        {
            try
            {
                if (_connection.State != System.Data.ConnectionState.Open)
                {
                    _connection.Open();
                }

                using var command = new NpgsqlCommand("UPDATE heartbeats SET at = now()", _connection);
                command.ExecuteNonQuery();
            }
            catch (NpgsqlException)
            {
                // A reset or a lost response has ended the connection, and the next poll opens another.
                _connection.Close();
            }
        }
    }
}
