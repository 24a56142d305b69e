using Armadillo.Testing.Events;

namespace Armadillo.Testing.Chaos.Nemeses;

/// <summary>What one fault of a schedule has done to the servers so far, and how to undo it.</summary>
/// <param name="pool">The servers.</param>
/// <param name="random">Makes all of its choices.</param>
/// <param name="getTime">Reads the clock of the history.</param>
internal sealed class Disruption(ServerPool pool, Random random, Func<TimeSpan> getTime)
{
    private readonly List<string> _descriptions = [];
    private readonly Stack<(object Source, bool NeedsEffect, List<Func<Task<FaultEffect>>> Parts)> _stages = [];

    public ServerPool Pool => pool;

    public Random Random => random;

    public IFaults Faults => pool.Topology.Faults;

    /// <summary>The servers that it has taken out of service or cut off.</summary>
    public HashSet<Instance> Victims { get; } = [];

    /// <summary>The nemesis that applies the next stage.</summary>
    public object Source { get; set; } = new();

    /// <summary>Whether a run is inconclusive when that nemesis never has an effect.</summary>
    public bool NeedsEffect { get; set; } = true;

    public string Description => string.Join(", and ", _descriptions);

    /// <summary>When it first touched a server, which is after the search for its target; null until then.</summary>
    public TimeSpan? Start { get; private set; }

    /// <summary>Applies the parts of a stage at once. Each returns how it is undone, which is kept even when another one fails.</summary>
    public Task ApplyAsync<T>(string description, IEnumerable<T> parts, Func<T, Task<Func<Task<FaultEffect>>>> applyAsync)
    {
        List<Func<Task<FaultEffect>>> stage = [];
        Start ??= getTime();
        _descriptions.Add(description);
        _stages.Push((Source, NeedsEffect, stage));
        pool.Topology.Events.Append(new Note($"chaos: {description}"));
        return Task.WhenAll(parts.Select(async part =>
        {
            var undoAsync = await applyAsync(part).ConfigureAwait(false);
            lock (stage)
            {
                stage.Add(undoAsync);
            }
        }));
    }

    /// <summary>Applies faults of the library. One without an effect fails no test, because the run judges all of them together.</summary>
    public Task ApplyFaultsAsync<T>(string description, IEnumerable<T> parts, Func<T, Task<Fault>> applyAsync) =>
        ApplyAsync(description, parts, async part =>
        {
            var fault = (await applyAsync(part).ConfigureAwait(false)).AllowNoEffect();
            return () => HealAsync(fault);
        });

    /// <summary>
    /// Undoes the last stage first, and the parts of a stage at once, because the members of a quorum get ready together.
    /// </summary>
    /// <returns>The effect of each stage.</returns>
    public async Task<StageEffect[]> HealAsync()
    {
        List<Task<StageEffect>> stages = [];
        while (_stages.TryPop(out var stage))
        {
            stages.Insert(0, HealStageAsync(stage.Source, stage.NeedsEffect, stage.Parts));
            await ((Task)stages[0]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return await Task.WhenAll(stages).ConfigureAwait(false);
    }

    private static async Task<StageEffect> HealStageAsync(object source, bool needsEffect, List<Func<Task<FaultEffect>>> parts)
    {
        var effects = await Task.WhenAll(parts.Select(undoAsync => undoAsync())).ConfigureAwait(false);
        var best = Array.Find(effects, effect => effect.HasOccurred == true) ?? Array.Find(effects, effect => effect.HasOccurred is null)
            ?? effects.FirstOrDefault() ?? new FaultEffect(false, "Its servers were not running.");
        return new(source, needsEffect, best);
    }

    private static async Task<FaultEffect> HealAsync(Fault fault)
    {
        await fault.HealAsync(CancellationToken.None).ConfigureAwait(false);
        try
        {
            // Returns at once for a fault that has ended.
            await fault.WaitForEffectAsync().ConfigureAwait(false);
            return FaultEffect.Occurred;
        }
        catch (IneffectiveFaultException e)
        {
            return new FaultEffect(false, e.Message);
        }
    }
}

/// <summary>Whether a fault has affected anything.</summary>
/// <param name="HasOccurred">Null when the server does not tell.</param>
/// <param name="Explanation">Why it may not have.</param>
internal sealed record FaultEffect(bool? HasOccurred, string Explanation)
{
    public static FaultEffect Occurred { get; } = new(true, "");
}

/// <summary>The effect that one nemesis has had in one fault.</summary>
internal sealed record StageEffect(object Nemesis, bool IsRequired, FaultEffect Effect);
