using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Conformance;

/// <summary>
/// Checks the reset of a kit, in any test framework. Each round is a test that changes the server. After its reset, the server's
/// <see cref="ServerBaseline.DumpAsync"/> must equal that of the baseline. First each change has a round of its own, in which the dump
/// must show it. Then come seeded random combinations, some with a fault.
/// </summary>
/// <remarks>The suite also fails if a change that is marked <c>IsFast</c> takes the slow path.</remarks>
/// <typeparam name="TServer">The kit's type for a running server.</typeparam>
public sealed class ResetConformance<TServer>
    where TServer : class
{
    private const int MaxChangesPerRound = 4;

    /// <summary>A change for each kind of object that the server's documentation lists.</summary>
    public required IReadOnlyList<StateChange<TServer>> Changes { get; init; }

    /// <summary>Number of random rounds, 0 or more. Default: 20.</summary>
    public int Rounds { get; init; } = 20;

    /// <summary>Seed of all random choices. Default: 1.</summary>
    public int Seed { get; init; } = 1;

    /// <summary>Share of the random rounds that end with a kill, stop, restart or suspension of the server, 0 to 1. Default: 0.2.</summary>
    public double FaultShare { get; init; } = 0.2;

    /// <summary>
    /// Whether the server also crashes during a last reset, after which the same topology must return to its baseline. Default: no.
    /// </summary>
    public bool CrashDuringReset { get; init; }

    /// <summary>Gets a line for each round, and what its reset has written. Default: nothing.</summary>
    public Action<string> Log { get; init; } = static _ => { };

    /// <summary>Starts a fixture, runs all rounds on it, and stops it.</summary>
    /// <typeparam name="TFixture">A fixture with one server of the kit, whose baseline has the objects that the changes use.</typeparam>
    /// <param name="cancellationToken">Cancels the run.</param>
    /// <exception cref="ResetConformanceException">A round failed.</exception>
    public async Task<ResetConformanceResult> RunAsync<TFixture>(CancellationToken cancellationToken = default)
        where TFixture : ITopologyFixture, new()
    {
        ArgumentOutOfRangeException.ThrowIfZero(Changes.Count);
        ArgumentOutOfRangeException.ThrowIfNegative(Rounds);
        ArgumentOutOfRangeException.ThrowIfNegative(FaultShare);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(FaultShare, 1);
        var run = new AssemblyRun(static _ => { });
        await using var disposesRun = run.ConfigureAwait(false);
        using var entered = run.Enter();
        var fixture = new TFixture();
        try
        {
            await fixture.StartAsync().ConfigureAwait(false);
            fixture.TestBed!.Options.VerifyReset = true;
            fixture.TestBed.Options.FailureBundles = false;
            var rounds = new ConformanceRounds<TServer>(run, fixture, Seed, Log, cancellationToken);
            await RunAsync(rounds).ConfigureAwait(false);
            return rounds.Result;
        }
        finally
        {
            await fixture.StopAsync().ConfigureAwait(false);
        }
    }

    private async Task RunAsync(ConformanceRounds<TServer> rounds)
    {
        foreach (var change in Changes)
        {
            await rounds.RunAloneAsync(change).ConfigureAwait(false);
        }

        // One change that needs the slow path would hide mistakes of the fast one, so half of the rounds have none.
        var all = Changes.ToArray();
        var fast = Array.FindAll(all, change => change.IsFast);
        var random = rounds.Random;
        for (var round = 0; round < Rounds; round++)
        {
            var changes = random.GetItems(fast.Length > 0 && random.Next(2) == 0 ? fast : all, random.Next(1, MaxChangesPerRound + 1));
            await rounds.RunTogetherAsync(changes, hasFault: random.NextDouble() < FaultShare).ConfigureAwait(false);
        }

        if (CrashDuringReset)
        {
            await rounds.RunWithCrashAsync(fast.FirstOrDefault() ?? all[0]).ConfigureAwait(false);
        }
    }
}
