namespace Armadillo.Testing.Runs;

/// <summary>Keeps the cookies and default headers that a test gives to the HTTP clients of its servers away from the next test.</summary>
internal sealed class ClientState(Topology topology) : RestoringStep
{
    private IReadOnlyList<Instance> _instances = [];

    public override Task BeginAsync()
    {
        _instances = [.. topology.Instances];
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
