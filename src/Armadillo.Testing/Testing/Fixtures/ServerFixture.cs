namespace Armadillo.Testing;

/// <summary>A fixture that runs one server of any kind. A subclass names the executable and its arguments.</summary>
/// <example>
/// <code>
/// public sealed class Redis() : ServerFixture("redis-server", "--bind", "{listen}", "--port", "{port}", "--dir", "{data}");
/// </code>
/// </example>
/// <param name="program">The path of the executable, or its name on PATH.</param>
/// <param name="arguments">
/// The arguments, which are passed unchanged, without a shell or quoting. <see cref="ServerSpec"/> lists the placeholders.
/// </param>
public abstract class ServerFixture(string program, params IReadOnlyList<string> arguments) : TopologyFixture<ServerSpec>
{
    /// <summary>The running server.</summary>
    public Instance Server => Topology.Instances[0];

    /// <summary>The host and port where tests reach the server, for example <c>127.0.0.1:24017</c>.</summary>
    /// <exception cref="InvalidOperationException">No argument contains <c>{port}</c>.</exception>
    public string Address => Server.Address;

    /// <summary>A client for requests to the server, which accepts relative addresses such as <c>/orders</c>.</summary>
    public HttpClient HttpClient => Server.HttpClient;

    /// <inheritdoc/>
    protected sealed override ServerSpec CreateSpec(IServiceProvider services) => new(program, arguments);

    /// <inheritdoc/>
    protected override object? FindConstructorArgument(Type type) => type == typeof(Instance) ? Server : base.FindConstructorArgument(type);
}
