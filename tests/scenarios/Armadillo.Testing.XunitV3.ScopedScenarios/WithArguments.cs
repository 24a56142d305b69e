using Armadillo.Testing.Scenarios;
using Xunit;
using Xunit.Sdk;

namespace Armadillo.Testing.XunitV3.ScopedScenarios;

public sealed class ServerWithArguments(IMessageSink sink) : WithoutBaseline
{
    public IMessageSink Sink => sink;
}

/// <summary>
/// Two instances of a fixture exist, as when two classes declare it and run in parallel. Only xUnit can call its constructor.
/// </summary>
public sealed class WithArguments(Topology topology) : IClassFixture<ServerWithArguments>, IClassFixture<WithArguments.OtherClass>
{
    [Fact]
    public void Gets_a_topology() => Check.Equal(InstanceState.Running, topology.Instances[0].State);

    public sealed class OtherClass(IMessageSink sink) : IDisposable
    {
        private readonly ServerWithArguments _server = new(sink);

        public void Dispose() => _server.Dispose();
    }
}
