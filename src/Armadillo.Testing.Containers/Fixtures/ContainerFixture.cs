namespace Armadillo.Testing.Containers;

/// <summary>A fixture that runs one server in a container. A subclass names the image.</summary>
/// <example>
/// <code>
/// public sealed class Redis() : ContainerFixture("redis:7", port: 6379);
/// </code>
/// </example>
/// <param name="image">The name of the image, with tag or digest.</param>
/// <param name="port">The port on which the server listens in the container.</param>
/// <param name="arguments">Passed to the image's entry point. <see cref="ServerSpec"/> lists the placeholders. Default: the image's own.</param>
public abstract class ContainerFixture(string image, int port, params IReadOnlyList<string> arguments) : TopologyFixture<ServerSpec>
{
    /// <summary>The running server.</summary>
    public Instance Server => Topology.Instances[0];

    /// <summary>The host and port where tests reach the server, for example <c>127.0.0.1:24017</c>.</summary>
    public string Address => Server.Address;

    /// <summary>A client for requests to the server, which accepts relative addresses such as <c>/orders</c>.</summary>
    public HttpClient HttpClient => Server.HttpClient;

    /// <inheritdoc/>
    protected sealed override ServerSpec CreateSpec(IServiceProvider services) => new() { Container = new ContainerSpec(image, port), Arguments = arguments };

    /// <inheritdoc/>
    protected override object? FindConstructorArgument(Type type) => type == typeof(Instance) ? Server : base.FindConstructorArgument(type);
}
