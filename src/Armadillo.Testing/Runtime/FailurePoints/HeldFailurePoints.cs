using System.Collections.Immutable;

namespace Armadillo.Testing.FailurePoints;

/// <summary>The failure points that code outside of tests has set on one topology, each with the set-up that owns it.</summary>
/// <remarks>The owner <see langword="null"/> is the fixture, to which all tests belong.</remarks>
internal sealed class HeldFailurePoints
{
    private ImmutableList<Entry> _entries = [];

    public bool IsEmpty => _entries.IsEmpty;

    public bool HasAnyOf(object owner) => _entries.Exists(entry => entry.Owner == owner);

    public bool Contains(IHeldFailurePoint point) => _entries.Exists(entry => entry.Point == point);

    public void Add(IHeldFailurePoint point, object? owner) => ImmutableInterlocked.Update(ref _entries, all => all.Add(new(point, owner)));

    /// <summary>Forgets a point if it belongs to the owner.</summary>
    public void Remove(IHeldFailurePoint point, object? owner) =>
        ImmutableInterlocked.Update(ref _entries, all => all.RemoveAll(entry => entry.Point == point && entry.Owner == owner));

    /// <summary>Forgets a point unless it belongs to the fixture.</summary>
    public void RemoveFromSetUp(IHeldFailurePoint point) =>
        ImmutableInterlocked.Update(ref _entries, all => all.RemoveAll(entry => entry.Point == point && entry.Owner is not null));

    /// <summary>Forgets the points that have not lasted until the end of their owner's set-up.</summary>
    public async Task ConfirmAsync(object? owner, CancellationToken cancellationToken)
    {
        foreach (var entry in _entries.Where(entry => entry.Owner == owner))
        {
            if (!await entry.Point.ConfirmAsync(cancellationToken).ConfigureAwait(false))
            {
                Remove(entry.Point, owner);
            }
        }
    }

    /// <summary>Turns on the points of the fixture and those of a test's set-ups.</summary>
    public Task TurnOnAsync(IReadOnlyCollection<object> setUps, CancellationToken cancellationToken) => Task.WhenAll(
        from entry in _entries
        where entry.Owner is null || setUps.Contains(entry.Owner)
        select entry.Point.TurnOnAsync(cancellationToken));

    public Task TurnOffAllAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(_entries.Select(entry => entry.Point.TurnOffAsync(cancellationToken)));

    /// <summary>Other classes may get the servers before the first test of a set-up does, which turns its points on again.</summary>
    public async Task EndSetUpAsync(object owner)
    {
        await ConfirmAsync(owner, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await TurnOffAsync(owner).ConfigureAwait(false);
    }

    /// <summary>Turns off the points of a set-up whose tests have all ended, and forgets them.</summary>
    public async Task EndAsync(object owner)
    {
        try
        {
            await TurnOffAsync(owner).ConfigureAwait(false);
        }
        finally
        {
            ImmutableInterlocked.Update(ref _entries, all => all.RemoveAll(entry => entry.Owner == owner));
        }
    }

    private Task TurnOffAsync(object owner) =>
        Task.WhenAll(_entries.Where(entry => entry.Owner == owner).Select(entry => entry.Point.TurnOffAsync(CancellationToken.None)));

    private sealed record Entry(IHeldFailurePoint Point, object? Owner);
}
