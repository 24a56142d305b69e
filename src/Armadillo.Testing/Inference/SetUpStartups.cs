using Armadillo.Testing.Adapters;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Ownership;

namespace Armadillo.Testing.Inference;

/// <summary>Keeps the startup of an application apart from the other writes of a set-up, because other classes may share it.</summary>
internal sealed class SetUpStartups(AssemblyRun run, RunInference inference) : IStartupWatcher
{
    public bool WatchesCaller => FindStarter() is not null;

    public bool IsFactoryCalling => CallStack.HasApplicationFactory;

    /// <summary>A static initializer may have started a fixture since the set-up began, and given the application its address.</summary>
    public Task OnStartingAsync() => RunForStarterAsync(async scope =>
    {
        await scope.TakeAsync(FindSharedFixtures(scope)).ConfigureAwait(false);
        await SetUpInference.Of(scope.SetUp).Work.OnApplicationStartingAsync().ConfigureAwait(false);
    });

    public Task OnBuiltAsync(ApplicationHost host) => Task.CompletedTask;

    public Task OnStartedAsync(ApplicationHost host) =>
        RunForStarterAsync(scope => SetUpInference.Of(scope.SetUp).Work.OnApplicationStartedAsync(host));

    private Task RunForStarterAsync(Func<SetUpScope, Task> workAsync) =>
        FindStarter() is { } scope ? SetUpScope.RunOutsideAsync(() => workAsync(scope)) : Task.CompletedTask;

    private List<ITopologyFixture> FindSharedFixtures(SetUpScope scope) =>
        [.. scope.OuterFixtures.Concat(inference.FindSharedStaticFixtures()).Where(scope.MustIsolate)];

    private SetUpScope? FindStarter()
    {
        if (TestScope.Find(run) is null && SetUpScope.Current is { SetUp.Phase: SetUpPhase.SettingUp } scope && scope.Run == run)
        {
            return scope.SetUp.Servers.HasLeases || FindSharedFixtures(scope).Count > 0 ? scope : null;
        }

        return null;
    }
}
