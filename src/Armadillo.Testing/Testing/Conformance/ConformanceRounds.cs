using System.Globalization;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Conformance;

/// <summary>Runs the rounds of the conformance suite as tests, with the same steps before and after them as an adapter.</summary>
internal sealed class ConformanceRounds<TServer>(
    AssemblyRun run, ITopologyFixture fixture, int seed, Action<string> log, CancellationToken cancellationToken)
    where TServer : class
{
    private static readonly (string Name, Func<Instance, CancellationToken, Task> ApplyAsync)[] _faults =
    [
        ("kill", static (server, token) => server.KillAsync(token)),
        ("restart", static (server, token) => server.RestartAsync(token)),
        ("suspend", static (server, token) => server.SuspendAsync(token)),
        ("stop", static (server, token) => server.StopAsync(token)),
    ];

    private int _count;

    public Random Random { get; } = new(seed);

    public ResetConformanceResult Result { get; private set; } = new(0, 0, 0, 0);

    private IServiceProvider Services => fixture.TestBed!.Services;

    private TServer Server => Services.GetRequiredService<KitServers<TServer>>().Only;

    private TopologyBaseline Baseline => Services.GetRequiredService<BaselineStore>().Get(fixture.TestBed!.Topology);

    /// <summary>Also checks what the change claims about itself.</summary>
    public async Task RunAloneAsync(StateChange<TServer> change)
    {
        var report = await RunAsync(change.Name, async () =>
        {
            await change.ApplyAsync(Server, Random, cancellationToken).ConfigureAwait(false);
            if (!change.MayLeaveNoTrace && await Baseline.FindDifferencesAsync(cancellationToken).ConfigureAwait(false) is [])
            {
                throw new InvalidOperationException("The dump does not show the change, so it could not show a reset that misses it.");
            }
        }).ConfigureAwait(false);
        if (change.IsFast && (report.WasSlow || report.NeedsFreshTopology))
        {
            throw Fail(change.Name, $"It did not take the fast path: {string.Join("; ", report.Lines)}");
        }
    }

    public Task RunTogetherAsync(IReadOnlyList<StateChange<TServer>> changes, bool hasFault)
    {
        // In turn, so that a short run has every kind.
        var faults = hasFault ? [_faults[Result.Faults % _faults.Length]] : _faults[..0];
        Result = Result with { Faults = Result.Faults + faults.Length };
        return RunAsync(string.Join(", ", changes.Select(change => change.Name).Concat(faults.Select(fault => fault.Name))), async () =>
        {
            foreach (var (index, change) in changes.Index())
            {
                try
                {
                    await change.ApplyAsync(Server, Random, cancellationToken).ConfigureAwait(false);
                }
                catch (Exception e) when (index > 0 && e is not (OperationCanceledException or InstanceCrashedException))
                {
                    // An earlier change of the round may have removed what this one needs.
                    log($"  '{change.Name}' did not apply: {e.GetFirstLine()}");
                }
            }

            foreach (var fault in faults)
            {
                await fault.ApplyAsync(Baseline.Servers[0].Instance, cancellationToken).ConfigureAwait(false);
            }
        });
    }

    /// <summary>Kills the server during the reset of a change. No round can follow, because the topology is no longer replaced.</summary>
    public async Task RunWithCrashAsync(StateChange<TServer> change)
    {
        const string Description = "a crash during the reset";
        fixture.TestBed!.ForbidReplacement($"It must recover from {Description}.");
        var failure = await TryRunAsync($"{change.Name}, {Description}", async () =>
        {
            await change.ApplyAsync(Server, Random, cancellationToken).ConfigureAwait(false);
            Baseline.Reset.InterruptNext(CrashAsync);
        }).ConfigureAwait(false);
        if (failure is not InstanceCrashedException)
        {
            throw Fail(Description, failure?.Message ?? "The crash was not reported.", failure);
        }

        try
        {
            failure = await TryRunAsync("the test after the crash", static () => Task.CompletedTask).ConfigureAwait(false);
        }
        catch (TopologyUnusableException e)
        {
            failure = e;
        }

        if (failure is not null)
        {
            throw Fail(Description, failure.Message, failure);
        }
    }

    /// <summary>Ends when the crash cancels the reset.</summary>
    private async Task CrashAsync(CancellationToken resetToken)
    {
        await Baseline.Servers[0].Instance.SignalAsync(ProcessSignal.Kill, resetToken).ConfigureAwait(false);
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, resetToken).ConfigureAwait(false);
    }

    private async Task<ResetReport> RunAsync(string description, Func<Task> bodyAsync)
    {
        TopologyBaseline? baseline = null;
        var cause = await TryRunAsync(description, () =>
        {
            baseline = Baseline;
            return bodyAsync();
        }).ConfigureAwait(false);
        if (cause is not null)
        {
            throw Fail(description, cause.Message, cause);
        }

        var report = baseline?.Reset.LastReport ?? throw Fail(description, "The topology was replaced without a reset.");
        Result = report.NeedsFreshTopology ? Result with { FreshTopologies = Result.FreshTopologies + 1 }
            : report.WasSlow ? Result with { SlowResets = Result.SlowResets + 1 }
            : Result with { FastResets = Result.FastResets + 1 };
        return report;
    }

    /// <returns>Why the test has failed; null when it has passed.</returns>
    private async Task<Exception?> TryRunAsync(string description, Func<Task> bodyAsync)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"Round {++_count}");
        log($"{name}: {description}");
        var test = new Round(new TestIdentity(name, name), log, cancellationToken);
        var scope = await run.BeginAsync(test, typeof(object), [fixture], []).ConfigureAwait(false);
        scope.Enter();
        Exception? failure = null;
        try
        {
            await (Baseline.Servers.Count > 0
                ? bodyAsync()
                : throw new InvalidOperationException($"The kit has no baseline. Register one with {nameof(KitBuilder<>.WithBaseline)}."))
                .ConfigureAwait(false);
        }
        catch (Exception e)
        {
            failure = e;
        }

        var problems = await scope.EndAsync(failure is null ? TestOutcome.Passed : TestOutcome.Failed, failure).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return failure ?? (problems.Count > 0 ? problems[0] : null);
    }

    private ResetConformanceException Fail(string description, string problem, Exception? cause = null) =>
        new(string.Create(CultureInfo.InvariantCulture, $"Round {_count} with seed {seed} failed ({description}). {problem}"), cause);

    private sealed class Round(TestIdentity test, Action<string> log, CancellationToken cancellationToken) : ITestRun
    {
        public TestIdentity Test => test;

        public CancellationToken CancellationToken => cancellationToken;

        public void WriteOutput(string text) => log($"  {text}");

        public void Attach(string name, string path) => log($"  attached: {name} ({path})");
    }
}
