namespace Armadillo.Testing;

/// <summary>A fixture that runs one server of any kind. A subclass names the program and its arguments.</summary>
/// <example>
/// <code>
/// public sealed class Redis() : ServerFixture("redis-server", "--port", "{port}", "--dir", "{data}");
/// </code>
/// </example>
/// <param name="program">A path, or a name that is on PATH.</param>
/// <param name="arguments">Passed as they are: no shell, no quoting. <see cref="ServerSpec"/> lists the placeholders.</param>
public abstract class ServerFixture(string program, params IReadOnlyList<string> arguments) : TopologyFixture<ServerSpec>
{
    /// <summary>The running server.</summary>
    public Instance Server => Topology.Instances[0];

    /// <summary>Host and port where tests reach it, for example <c>127.0.0.1:24017</c>.</summary>
    /// <exception cref="InvalidOperationException">No argument contains <c>{port}</c>.</exception>
    public string Address => Server.Address;

    /// <summary>Sends requests to the server; relative addresses such as <c>/orders</c> are enough.</summary>
    public HttpClient HttpClient => Server.HttpClient;

    /// <inheritdoc/>
    protected sealed override ServerSpec CreateSpec(IServiceProvider services) => new(program, arguments);

    /// <inheritdoc/>
    protected override object? FindConstructorArgument(Type type) => type == typeof(Instance) ? Server : base.FindConstructorArgument(type);
}
