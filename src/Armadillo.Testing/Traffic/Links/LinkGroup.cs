namespace Armadillo.Testing.Links;

/// <summary>The links of one or more topologies behind one gate. One thread serves all of them while the gate is in place.</summary>
/// <param name="members">The links of each topology.</param>
internal sealed class LinkGroup(IReadOnlyList<TopologyLinks> members)
{
    private readonly List<TopologyLinks> _gated = [];
    private SharedLinkThread? _thread;

    public IReadOnlyList<TopologyLinks> Members => members;

    public bool IsClosed => members.Any(links => links.IsClosed);

    /// <inheritdoc cref="TopologyLinks.Taps"/>
    public List<ConnectionTap> Taps => [.. members.SelectMany(links => links.Taps)];

    /// <inheritdoc cref="TopologyLinks.Invoke{T}"/>
    public T? Invoke<T>(Func<T> command) => members[0].Invoke(command);

    /// <inheritdoc cref="TopologyLinks.Post"/>
    public void Post(Action command) => members[0].Post(command);

    /// <summary>Shows the observed connections to a gate, unless another is in place on any of the links.</summary>
    public async Task<bool> TrySetGateAsync(IWireGate gate)
    {
        if (members.Count > 1)
        {
            _thread = SharedLinkThread.TryStart([.. members.Select(links => links.Loop).OfType<LinkLoop>()]);
            if (_thread is null)
            {
                return false;
            }
        }

        foreach (var links in members)
        {
            if (!await links.TrySetGateAsync(gate).ConfigureAwait(false))
            {
                await RemoveGateAsync().ConfigureAwait(false);
                return false;
            }

            _gated.Add(links);
        }

        return true;
    }

    /// <summary>Releases what the gate holds. A second call does nothing.</summary>
    public async Task RemoveGateAsync()
    {
        foreach (var links in _gated)
        {
            await links.RemoveGateAsync().ConfigureAwait(false);
        }

        _gated.Clear();
        _thread?.Dispose();
        _thread = null;
    }
}
