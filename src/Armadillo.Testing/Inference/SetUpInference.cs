using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.CompiledCode;
using Armadillo.Testing.Ownership;
using Armadillo.Testing.TestLifetime.SetUps;

namespace Armadillo.Testing.Inference;

/// <summary>Guesses which fixtures one set-up knows, and which of its work is for other classes too.</summary>
internal sealed class SetUpInference : SetUpObserver
{
    private readonly RunInference _run;
    private readonly SetUp _setUp;
    private readonly SetUpDescription _description;
    private readonly LockOrder _lockOrder;
    private readonly SetUpRequests _requests;

    public SetUpInference(RunInference run, SetUp setUp, SetUpDescription description)
    {
        _run = run;
        _setUp = setUp;
        _description = description;
        _lockOrder = new LockOrder(run, description);
        Work = new OnceOnlyWork(setUp, new GuardWatch(() => run.StaticState.FindGuards(description.CodeTypes)));
        _requests = new SetUpRequests(setUp, Work);
    }

    public OnceOnlyWork Work { get; }

    /// <summary>Null when no other class can have the same code.</summary>
    public SetUpCode? Code { get; init; }

    public static SetUpInference Of(SetUp setUp) => (SetUpInference)setUp.Observer;

    /// <summary>A class that has servers must not wait, because the first one may need them.</summary>
    public override Task WaitForTurnAsync(bool canBeFirst)
    {
        if (_setUp.Servers.Access == SetUpAccess.None || _setUp.Servers.IsHoldingAny || _setUp.Phase != SetUpPhase.SettingUp)
        {
            return Task.CompletedTask;
        }

        return _lockOrder.WaitForFirstAsync(canBeFirst);
    }

    public override IEnumerable<ITopologyFixture> FindKnownFixtures() =>
        [.. HookBoundary.Get("find the fixtures in static fields", FindInStaticFields, fallback: []), .. _run.FindSharedStaticFixtures()];

    public override Task OnAddressReadAsync() => _requests.OnAddressReadAsync();

    public override Task OnWatchingAsync(SetUpLease lease, TopologyBaseline baseline) => Work.BeginCountingAsync(lease, baseline);

    public override void OnOpened(bool isBeforeCode)
    {
        Work.OnOpened(isBeforeCode);
        _requests.Listen();
    }

    public override void LetOthersBegin() => _lockOrder.LetOthersBegin();

    public override Task<List<ServerChange>> FindChangesAsync(SetUpLease lease, ChangeWatch watch) => Work.CountChangesAsync(lease, watch);

    public override void OnCodeEnded() => Work.StopListening();

    public override void OnSaved() => Work.Share(ServerEffect.MayWrite);

    public override void OnTestsBeginning(Type testClass, IReadOnlyList<object?> sharedArguments)
    {
        foreach (var lease in _setUp.Servers.Leases)
        {
            InferredWork.ShareStartups(lease, new HostSearch(testClass, sharedArguments));
            InferredWork.ShareIfStarter(lease);
        }
    }

    public override IEnumerable<ITopologyFixture> FindFixturesOfTests() => _lockOrder.FindFixtures();

    /// <summary>A set-up that has failed after its once-only work has still done that for the other classes.</summary>
    public override Task OnEndingAsync() => _requests.SaveCompletedAsync(canWait: true);

    public override void OnEnded()
    {
        Code?.RemoveUser();
        Work.StopListening();
        Work.Guards.ForgetCleared();
    }

    private List<ITopologyFixture> FindInStaticFields()
    {
        try
        {
            var reachable = _description.CodeTypes.SelectMany(type => _run.Search.FindReachable([], type));
            return [.. reachable.OfType<ITopologyFixture>().Where(fixture => fixture.HasGivenAddress), .. _lockOrder.FindFixtures()];
        }
        catch (Exception e) when (e is TypeInitializationException or TargetInvocationException)
        {
            // The framework reports why the class cannot be initialized.
            return [];
        }
    }
}

/// <summary>Stands for set-up code that several classes have, such as a class fixture.</summary>
internal sealed class SetUpCode
{
    private int _userCount;

    /// <summary>Whether a class with this code has not ended yet.</summary>
    public bool HasUsers => Volatile.Read(ref _userCount) > 0;

    public void AddUser() => Interlocked.Increment(ref _userCount);

    public void RemoveUser() => Interlocked.Decrement(ref _userCount);
}
