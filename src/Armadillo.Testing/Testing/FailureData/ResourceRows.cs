using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.FailureData;

/// <summary>The rows of a new isolated resource, with which the failed tests of a topology compare. They may run in parallel.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle holds nothing that must be released.")]
internal sealed class ResourceRows(TimeProvider time)
{
    /// <summary>A migration may store the time in whole seconds, so only resources that are this far apart show all such fields.</summary>
    private static readonly TimeSpan _clockResolution = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _turn = new(1);
    private DataSnapshot? _seed;
    private long _seedTimestamp;
    private GeneratedFields? _generated;

    /// <summary>Finds what a test has changed in its resource.</summary>
    /// <param name="source">The name of the resource in the report.</param>
    /// <param name="readAsync">Reads the resource of the test, given the snapshot with which it is compared.</param>
    /// <param name="readNewAsync">Does the same with a new resource.</param>
    public async Task<DataChanges> CompareAsync(
        string source, Func<DataSnapshot, Task<DataSnapshot>> readAsync, Func<DataSnapshot, Task<DataSnapshot>> readNewAsync)
    {
        var before = await GetSeedAsync(readNewAsync).ConfigureAwait(false);
        var after = await readAsync(before).ConfigureAwait(false);
        if (_generated is not { IsEmpty: false })
        {
            var changes = DataChanges.Find(source, before, after);
            if (_generated is not null || changes.Tables.All(table => table.Rows.All(row => row.Change == RowChange.Added)))
            {
                return changes;
            }
        }

        // A seeded row differs. A second new resource shows whether the test or the seed is the cause.
        var generated = await GetGeneratedFieldsAsync(before, readNewAsync).ConfigureAwait(false);
        return DataChanges.Find(source, generated.RemoveFrom(before), generated.RemoveFrom(after));
    }

    private async Task<DataSnapshot> GetSeedAsync(Func<DataSnapshot, Task<DataSnapshot>> readNewAsync)
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        if (_seed is not null)
        {
            return _seed;
        }

        var seed = await readNewAsync(new DataSnapshot()).ConfigureAwait(false);
        _seedTimestamp = time.GetTimestamp();
        _seed = seed.CanBeKept ? seed : null;
        return seed;
    }

    private async Task<GeneratedFields> GetGeneratedFieldsAsync(DataSnapshot seed, Func<DataSnapshot, Task<DataSnapshot>> readNewAsync)
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        if (_generated is not null)
        {
            return _generated;
        }

        var isFinal = time.GetElapsedTime(_seedTimestamp) > _clockResolution;
        var generated = new GeneratedFields(seed, await readNewAsync(seed).ConfigureAwait(false));
        _generated = isFinal ? generated : null;
        return generated;
    }
}
