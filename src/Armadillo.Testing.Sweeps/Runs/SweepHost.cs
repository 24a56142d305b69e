using System.Diagnostics;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Events;
using Armadillo.Testing.Native;
using Armadillo.Testing.Secrets;
using Armadillo.Testing.Time;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Sweeps;

/// <summary>What every kind of sweep needs from its fixtures: resets, calls of the test's code, and output.</summary>
/// <param name="servers">Their servers.</param>
/// <param name="resetAsync">Returns the servers to their baseline.</param>
/// <param name="write">Writes to the output of the test.</param>
/// <param name="cancellationToken">Cancels the sweep.</param>
internal sealed class SweepHost(
    SweptServers servers, Func<CancellationToken, Task> resetAsync, Action<string> write, CancellationToken cancellationToken)
{
    private static readonly TimeSpan _callTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Test frameworks show the output of a test only after it, so a sweep reports to the console this often.</summary>
    private static readonly TimeSpan _progressInterval = TimeSpan.FromSeconds(10);

    private long _lastProgress = Stopwatch.GetTimestamp();

    public SweptServers Servers => servers;

    /// <inheritdoc cref="SweptServers.Main"/>
    public Topology Topology => servers.Main;

    public CancellationToken CancellationToken => cancellationToken;

    public Deadlines Deadlines => Topology.Parts.Deadlines;

    /// <summary>Says how the fixture comes to observe its connections.</summary>
    public required string AdviceOnObserving { get; init; }

    /// <summary>
    /// Whether messages say which options replay or accept a finding, and whether a gap fails the sweep. The sweep of a suite has other
    /// means for both.
    /// </summary>
    public bool NamesOptions { get; init; } = true;

    /// <summary>The fixtures that take part because the actions were seen to write to them.</summary>
    public IReadOnlyList<SweptFixture> AddedFixtures { get; init; } = [];

    /// <summary>Names the actions in a finding, as a route does; null when they have no name.</summary>
    public string? ActionName { get; init; }

    /// <summary>Says in a line of progress how far the sweep of a suite has come; null for other sweeps.</summary>
    public string? CountSoFar { get; init; }

    /// <summary>The name of the application in the test process that sends all requests; null when the test may send some.</summary>
    public string? ApplicationName { get; init; }

    /// <summary>Gets the calls to the fakes of a suite; null for other sweeps.</summary>
    public FakeCallLog? Fakes { get; init; }

    public SweepCost Cost { get; init; } = new();

    /// <summary>What the sweep is doing, as its last line of progress says.</summary>
    public string Step { get; private set; } = "the start of the sweep";

    /// <summary>The test's invariant, which gets the outcomes of the actions; null for none.</summary>
    public required Func<IReadOnlyList<ActionOutcome?>, CancellationToken, Task>? Invariant { get; init; }

    public SweepTiming Timing => field ??= new SweepTiming(
        Deadlines.Multiplier, Topology.Parts.Services.Provider.GetRequiredService<IOptions<TestOptions>>().Value.QuietPeriod);

    public required Func<CancellationToken, Task>? Arrange { get; init; }

    /// <summary>Returns the fixtures outside of the sweep that its actions may write to.</summary>
    public Func<IEnumerable<SweptFixture>> ListOtherFixtures { get; init; } = static () => [];

    /// <summary>Gets every line of progress; null when only a long sweep shows some, on the console.</summary>
    public Action<string>? WriteProgress { get; init; }

    /// <summary>Resets the servers, and creates what the actions need.</summary>
    public async Task PrepareAsync()
    {
        Cost.AddReset();
        await ResetAsync().ConfigureAwait(false);
        if (servers.Topologies.FirstOrDefault(topology => topology.State != TopologyState.Running) is { } replaced)
        {
            throw new InvalidOperationException($"The reset has replaced topology '{replaced.Name}', so the sweep cannot go on.");
        }

        if (Arrange is not null)
        {
            await CallAsync("The arrangement", Arrange).ConfigureAwait(false);
        }
    }

    /// <param name="name">Names the code in a message.</param>
    /// <param name="code">The code.</param>
    /// <param name="timeout">Multiplied by the option TimeoutMultiplier. Default and maximum: one minute.</param>
    public Task CallAsync(string name, Func<CancellationToken, Task> code, TimeSpan? timeout = null) => Callback.RunAsync(
        $"{name} of the sweep", code, Deadlines.After(timeout < _callTimeout ? timeout.Value : _callTimeout), cancellationToken);

    /// <summary>Calls code whose failure is an outcome.</summary>
    /// <returns>The failure; null when there is none.</returns>
    public async Task<Exception?> TryCallAsync(string name, Func<CancellationToken, Task> code, TimeSpan? timeout = null)
    {
        try
        {
            await CallAsync(name, code, timeout).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (e is not InstanceCrashedException && !cancellationToken.IsCancellationRequested)
        {
            return e;
        }
    }

    /// <summary>Checks the invariant until it holds.</summary>
    /// <param name="timeout">How long it is retried.</param>
    /// <param name="checkAsync">Makes one check. Default: calls the invariant.</param>
    /// <returns>How the invariant is broken; null when it holds.</returns>
    public async Task<Exception?> WaitForInvariantAsync(TimeSpan timeout, Func<Task<Exception?>>? checkAsync = null)
    {
        var (deadline, schedule) = (Deadlines.After(timeout), default(PollSchedule));
        while (true)
        {
            var isLastCheck = deadline.HasPassed;
            var failure = await (checkAsync?.Invoke() ?? CheckInvariantAsync([])).ConfigureAwait(false);
            if (failure is null || isLastCheck)
            {
                return failure;
            }

            var pause = deadline.Clamp(schedule.Next(PollSchedule.LongestPause));
            await Task.Delay(pause, Deadlines.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    public Task<Exception?> CheckInvariantAsync(IReadOnlyList<ActionOutcome?> outcomes) =>
        Invariant is null ? Task.FromResult<Exception?>(null) : TryCallAsync("The invariant", token => Invariant(outcomes, token));

    public void ShowProgress(string sweep, string step)
    {
        Step = step;
        var line = Mask($"{sweep}: {step}");
        Topology.Events.Append(new Note(line));
        if (WriteProgress is not null)
        {
            WriteProgress(line);
        }
        else if (Stopwatch.GetElapsedTime(_lastProgress) >= _progressInterval)
        {
            _lastProgress = Stopwatch.GetTimestamp();
            ConsoleLine.Write(CountSoFar is null ? $"[{Topology.Name}] {line}" : Mask($"Sweeping {ActionName}, {line} ({CountSoFar})"));
        }
    }

    public void Write(string text) => write(Mask(text));

    /// <summary>Returns the message on one line, without the arrows with which assertions point at a position in another line.</summary>
    public string Describe(Exception failure)
    {
        var lines = Mask(failure.Message).Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return string.Join(' ', lines.Where(line => line[0] is not ('↓' or '↑')));
    }

    public string Mask(string text) => GetMask().Apply(text);

    /// <summary>Returns the mask with the secrets of new files, for a report that cuts or wraps many texts.</summary>
    public SecretMask GetMask() => servers.GetMask();

    private async Task ResetAsync()
    {
        var uses = servers.Topologies.Select(topology => topology.Parts.Use).ToList();
        uses.ForEach(use => use.IsResetBySweep = true);
        try
        {
            await resetAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            uses.ForEach(use => use.IsResetBySweep = false);
        }
    }
}
