namespace Armadillo.Testing.Chaos.Nemeses;

/// <summary>What one fault of a schedule has done to the servers so far, and how to undo it.</summary>
/// <param name="pool">The servers.</param>
/// <param name="random">Makes all of its choices.</param>
/// <param name="getTime">Reads the clock of the history.</param>
internal sealed class Disruption(ServerPool pool, Random random, Func<TimeSpan> getTime)
{
    private readonly List<string> _descriptions = [];
    private readonly Stack<List<Func<Task<FaultEffect>>>> _stages = [];

    public ServerPool Pool => pool;

    public Random Random => random;

    public IFaults Faults => pool.Topology.Faults;

    /// <summary>The servers that it has taken out of service or cut off.</summary>
    public HashSet<Instance> Victims { get; } = [];

    public string Description => string.Join(", and ", _descriptions);

    /// <summary>When it first touched a server, which is after the search for its target; null until then.</summary>
    public TimeSpan? Start { get; private set; }

    /// <summary>Applies the parts of a stage at once. Each returns how it is undone, which is kept even when another one fails.</summary>
    public Task ApplyAsync<T>(string description, IEnumerable<T> parts, Func<T, Task<Func<Task<FaultEffect>>>> applyAsync)
    {
        List<Func<Task<FaultEffect>>> stage = [];
        Start ??= getTime();
        _descriptions.Add(description);
        _stages.Push(stage);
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
    public async Task<FaultEffect> HealAsync()
    {
        List<Task<FaultEffect[]>> stages = [];
        while (_stages.TryPop(out var stage))
        {
            stages.Add(Task.WhenAll(stage.Select(undoAsync => undoAsync())));
            await ((Task)stages[^1]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var effects = (await Task.WhenAll(stages).ConfigureAwait(false)).SelectMany(stage => stage).ToList();
        return effects.Find(effect => effect.HasOccurred == true) ?? effects.Find(effect => effect.HasOccurred is null)
            ?? effects.FirstOrDefault() ?? new FaultEffect(false, "Its servers were not running.");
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
