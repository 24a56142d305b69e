using Armadillo.Testing.Protocols;
using DotNet.Testcontainers.Containers;

namespace Armadillo.Testing.Testcontainers;

/// <summary>Lets a Testcontainers container take part in a system.</summary>
public static class ContainerServerExtensions
{
    /// <summary>
    /// Describes a container as a server. The fixture starts it, shows its log, reports its exit as a crash, and deletes it. Tests can
    /// kill, suspend and restart it, and disturb its connections. The module's <c>GetConnectionString()</c> becomes
    /// <c>{NAME:connectionString}</c>, and <see cref="Instance.GetHandle{T}"/> returns the container.
    /// </summary>
    /// <typeparam name="TContainer">The type of the module's container.</typeparam>
    /// <param name="container">The container. If your own code has started it, the fixture neither stops nor deletes it.</param>
    /// <param name="name">The name in placeholders, messages and reports.</param>
    /// <param name="reset">Resets the server's data after each test, for example with Respawn. Default: the data stays.</param>
    /// <param name="initialize">Runs once for each new container, before the applications start. Default: nothing.</param>
    /// <param name="protocol">
    /// The protocol that sweeps read, for example <c>new PostgresProtocol()</c>. Default: see <see cref="CallbackServerSpec.Protocol"/>.
    /// </param>
    /// <param name="port">The port in the container that gets a link. Default: that of the connection string, or the only one.</param>
    public static CallbackServerSpec AsServer<TContainer>(
        this TContainer container,
        string name,
        Func<TContainer, CancellationToken, Task>? reset = null,
        Func<TContainer, CancellationToken, Task>? initialize = null,
        IWireProtocol? protocol = null,
        int? port = null)
        where TContainer : IContainer
    {
        ArgumentNullException.ThrowIfNull(container);
        var server = new ContainerServer(container, name, port)
        {
            Reset = reset is null ? null : token => reset(container, token),
            Initialize = token => initialize?.Invoke(container, token) ?? Task.CompletedTask,
            Initializer = initialize,
        };
        return new CallbackServerSpec(name, server.StartAsync) { Protocol = protocol };
    }
}
