namespace Armadillo.Testing.Protocols;

/// <summary>The data that a request uses. A race sweep does not swap requests whose footprints prove that they cannot conflict.</summary>
/// <param name="Reads">The tables, collections or groups of keys that it may read, in lower case. Further words do no harm.</param>
/// <param name="Writes">Those that it may change or lock.</param>
public sealed record RequestFootprint(IReadOnlyList<string> Reads, IReadOnlyList<string> Writes)
{
    /// <summary>Whether the request names everything that it uses. Otherwise the names only tell what to try first. Default: no.</summary>
    public bool IsComplete { get; init; }

    /// <summary>Whether it decides what later requests see of all data, as the first of a snapshot transaction does. Default: no.</summary>
    public bool MayReadEverything { get; init; }

    /// <summary>Whether views, triggers and foreign keys may lead to further data, which only the schema tells. Default: no.</summary>
    public bool DependsOnSchema { get; init; }

    /// <summary>Whether it deletes keys without returning their values, as the eviction from a cache does. Default: no.</summary>
    public bool OnlyDeletes { get; init; }

    /// <summary>Whether it passes a message to other clients and stores nothing, so that no comparison sees it. Default: no.</summary>
    public bool IsBroadcast { get; init; }
}
