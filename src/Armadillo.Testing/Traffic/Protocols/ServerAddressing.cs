using System.ComponentModel;

namespace Armadillo.Testing.Protocols;

/// <summary>Describes the addresses of a product, so that a fixture can keep its tests from other servers.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ServerAddressing
{
    /// <summary>The name of the product, for messages.</summary>
    public required string ProductName { get; init; }

    /// <summary>The port that drivers use for an address without a port.</summary>
    public required int DefaultPort { get; init; }

    /// <summary>The file names of the Unix socket of an installed server. Default: none.</summary>
    public IReadOnlyList<string> DefaultSockets { get; init; } = [];

    /// <summary>The URL schemes that belong to the product. Default: none.</summary>
    public IReadOnlyList<string> Schemes { get; init; } = [];

    /// <summary>
    /// Gets the keywords of a connection string, whose case is ignored, and returns whether they identify the product. Default: never.
    /// </summary>
    public Func<IReadOnlyDictionary<string, string>, bool> IsConnectionString { get; init; } = static _ => false;
}
