namespace Armadillo.Testing.Runs;

/// <summary>Keeps the cookies and default headers that a test gives to the HTTP clients of its servers away from the next test.</summary>
internal sealed class ClientState(TopologyLease lease) : RestoringStep
{
    private IReadOnlyList<Instance> _instances = [];

    public override Task BeginAsync()
    {
        // Tests that run in parallel would reset each other's clients.
        _instances = lease.IsShared ? [] : [.. lease.Topology.Instances];
        foreach (var instance in _instances)
        {
            instance.Parts.Clients.Remember();
        }

        return Task.CompletedTask;
    }

    public override Task RestoreAsync(TestEnd end)
    {
        foreach (var instance in _instances)
        {
            instance.Parts.Clients.Reset();
        }

        return Task.CompletedTask;
    }
}
