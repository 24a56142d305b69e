namespace Armadillo.Testing.Specs;

/// <summary>
/// What a kit has created or reserved for one topology on an existing server, such as a database and its user. Disposing it removes all of
/// that, and nothing else. See <see cref="InstanceSpec.AcquireLease"/>.
/// </summary>
public interface IServerLease : IAsyncDisposable
{
    /// <summary>What tests and other servers get, for example a <c>connectionString</c>. See <see cref="InstanceSpec.Access"/>.</summary>
    IReadOnlyDictionary<string, string> Access { get; }

    /// <summary>
    /// The address of the kit's own proxy, which clients and links use instead of the server's. Default: null, for the server itself.
    /// </summary>
    Uri? ProxyEndpoint => null;

    /// <summary>
    /// Where the lease differs from the spec, and what it has left alone. The test run prints these notes after the start, and later ones
    /// when the lease has been disposed. Default: none.
    /// </summary>
    IReadOnlyList<string> Notes => [];
}
