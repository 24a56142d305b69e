using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Agency;

[Slow]
public sealed class AgencySettingsTests : IAsyncLifetime
{
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    public async Task Supervision_timing_changes_on_every_agent_until_it_is_undone()
    {
        await using var arango = await _lab.Starter.StartAsync(Lab.Agency);

        await using (await arango.Agency.ConfigureAsync(okThreshold: TimeSpan.FromSeconds(2), gracePeriod: TimeSpan.FromSeconds(3.5)))
        {
            Assert.Equal([(2, 3.5), (2, 3.5), (2, 3.5)], await GetTimesAsync(arango));
        }

        Assert.Equal([(5, 10), (5, 10), (5, 10)], await GetTimesAsync(arango));
    }

    [Fact]
    public async Task A_change_stays_until_suspended_agents_are_resumed_and_ends_with_the_agents()
    {
        await using var arango = await _lab.Starter.StartAsync(Lab.Agency with { Agents = 1 });
        var change = await arango.Agency.ConfigureAsync(gracePeriod: TimeSpan.FromSeconds(3.5));
        await arango.Agents[0].SuspendAsync();

        var failure = await Assert.ThrowsAsync<ArangoRequestException>(() => change.UndoAsync());
        Assert.Contains("resume it first", failure.Message, StringComparison.Ordinal);
        Assert.False(change.IsUndone);

        await arango.Agents[0].ResumeAsync();
        await change.UndoAsync();
        Assert.Equal([(5, 10)], await GetTimesAsync(arango));

        var lastChange = await arango.Agency.ConfigureAsync(gracePeriod: TimeSpan.FromSeconds(3.5));
        await arango.Agents[0].StopAsync();
        await lastChange.UndoAsync();
        Assert.True(lastChange.IsUndone);
    }

    private static async Task<IEnumerable<(double, double)>> GetTimesAsync(ArangoAgency arango)
    {
        var configs = await Task.WhenAll(arango.Agents.Select(agent => agent.GetAsync("/_api/agency/config")));
        return configs.Select(c => c["configuration"]!).Select(c => (c["supervision ok threshold"]!.GetValue<double>(), c["supervision grace period"]!.GetValue<double>()));
    }
}
