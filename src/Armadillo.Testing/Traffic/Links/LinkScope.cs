namespace Armadillo.Testing.Links;

/// <summary>The connections that a fault applies to.</summary>
/// <param name="Routes">Who opens them, and to whom.</param>
internal sealed record LinkScope(IReadOnlyList<LinkRoute> Routes)
{
    /// <summary>The port on which the server listens. Default: all.</summary>
    public int? Port { get; init; }

    public LinkDirections Directions { get; init; } = LinkDirections.Both;

    /// <summary>Whether connections that are open when the fault begins are left alone.</summary>
    public bool IsForNewConnections { get; init; }

    /// <summary>Whether connections that are opened after the fault has begun are left alone.</summary>
    public bool IsForOpenConnections { get; init; }

    /// <summary>Number of connections, in the order in which they carry data. Default: all.</summary>
    public int? Count { get; init; }

    /// <summary>Probability that a connection is selected. Default: all are.</summary>
    public double? Share { get; init; }

    public int Seed { get; init; }

    /// <summary>Bytes of the request with which the fault begins on a connection. Default: it begins at once.</summary>
    public ReadOnlyMemory<byte> RequestText { get; init; }

    /// <summary>Whether it is decided by the data of a connection whether the fault applies.</summary>
    public bool WaitsForData => Count is not null || !RequestText.IsEmpty;

    /// <summary>Returns whether connections of a caller through a port are in scope; null when that depends on who the caller is.</summary>
    public bool? Covers(LinkTarget target, LinkCaller? caller)
    {
        var callers = Routes.Where(route => route.To == target.Server && (Port is null || Port == target.Address.Port))
            .Select(route => route.From).ToList();
        if (callers.Count == 0)
        {
            return false;
        }

        if (callers.Contains(null) || (target.IsForTests && callers.Contains(LinkCaller.Tests)))
        {
            return true;
        }

        return caller is null ? null
            : caller == LinkCaller.Disconnected ? callers.Exists(from => from!.IsInstance)
            : callers.Contains(caller);
    }
}

/// <summary>The connections that a caller opens to an instance.</summary>
/// <param name="From">The caller; null for every one.</param>
/// <param name="To">Name of the instance.</param>
internal sealed record LinkRoute(LinkCaller? From, string To);

/// <summary>Directions of a connection.</summary>
[Flags]
internal enum LinkDirections
{
    /// <summary>From the caller to the server.</summary>
    Requests = 1,

    /// <summary>From the server to the caller.</summary>
    Responses = 2,

    /// <summary>Requests and responses.</summary>
    Both = Requests | Responses,
}
