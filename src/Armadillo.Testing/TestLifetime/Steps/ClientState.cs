namespace Armadillo.Testing.Adapters.Steps;

/// <summary>Keeps the cookies and default headers that a test gives to the HTTP clients of its servers away from the next test.</summary>
internal sealed class ClientState(Turn turn) : TestStep
{
    private IReadOnlyList<Instance> _instances = [];

    public override Task BeginAsync()
    {
        // Tests that run in parallel would reset each other's clients.
        _instances = turn.IsShared ? [] : [.. turn.Topology.Instances];
        foreach (var instance in _instances)
        {
            instance.Parts.Clients.Remember();
        }

        turn.AddReset(EndAsync);
        return Task.CompletedTask;
    }

    public override Task EndAsync(TestEnd end)
    {
        foreach (var instance in _instances)
        {
            instance.Parts.Clients.Reset();
        }

        return Task.CompletedTask;
    }
}
