using System.Collections.Concurrent;
using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Ownership;

namespace Armadillo.Testing.Inference;

/// <summary>Finds the fixtures and applications in the fields of one run, and what its set-ups have in common.</summary>
internal sealed class RunInference : RunObserver
{
    private readonly AssemblyRun _run;
    private readonly ApplicationFactories _applications;
    private readonly IDisposable _startupWatch;
    private readonly FirstUses _firstUses = new();
    private readonly ConcurrentDictionary<string, SetUpCode> _codes = [];
    private readonly ConcurrentDictionary<Type, bool> _testClasses = [];

    /// <summary>The fixtures in static fields that have given out an address, with the class that has created each.</summary>
    private readonly ConcurrentDictionary<ITopologyFixture, Type> _staticFixtures = new(ReferenceEqualityComparer.Instance);

    public RunInference(AssemblyRun run)
    {
        _run = run;
        _applications = new ApplicationFactories(Search);
        _startupWatch = HostStartup.Watch(new SetUpStartups(run, this));
    }

    public FixtureSearch Search { get; } = new();

    public StaticStateSearch StaticState { get; } = new();

    /// <summary>For <see cref="LockOrder"/>: when the first set-up that uses a holder of fixtures lets the others begin.</summary>
    public Dictionary<MemberInfo, Task> FirstLockers { get; } = [];

    public override SetUpObserver Observe(SetUp setUp, SetUpDescription description)
    {
        if (description.IsClass)
        {
            _testClasses[description.Type] = true;
        }

        var code = description is { IsClass: true, HasCode: true } ? AddCode(description) : null;
        return new SetUpInference(this, setUp, description) { Code = code };
    }

    public override PendingApplications FindApplications(Type testClass, IReadOnlyList<object?> arguments)
    {
        var reachable = Search.FindReachable(arguments, testClass);
        return new PendingApplications(_applications.FindFixturesOfUnstarted(reachable), async () =>
        {
            await _applications.StartAsync(reachable).ConfigureAwait(false);
            if (_run.SuiteSweep is not null && SetUpScope.Current is null)
            {
                await _applications.StartRemainingFixturesAsync(reachable).ConfigureAwait(false);
            }
        });
    }

    public override TestFixtures Complete(TestFixtures fixtures)
    {
        // Searched again, because an application may have created or used a fixture.
        var (testClass, arguments, declared, held) = fixtures;
        var found = Search.FindReachable(arguments, testClass).OfType<ITopologyFixture>().Where(_run.NeedsLease).Concat(held).ToList();
        var usedBefore = _firstUses.Find(testClass, Search.FindHolders(arguments)).Except(found).Except(declared).ToList();
        return fixtures with
        {
            Held = [.. found.Except(declared), .. usedBefore],
            ExpectsFirstUse = usedBefore.Exists(fixture => fixture.TestBed is not { SharesData: true }),
            SharedApplications = new HostSearch(testClass, [.. arguments, .. declared]),
        };
    }

    public override void OnFirstUse(TestFixtures test, ITopologyFixture fixture) =>
        _firstUses.Add(test.TestClass, Search.FindHolders(test.Arguments), fixture);

    public override void OnStaticFixtureUsed(ITopologyFixture fixture, Type owner) => _staticFixtures.TryAdd(fixture, owner);

    public override void OnEnded() => _startupWatch.Dispose();

    /// <summary>Returns the static fixtures that are there for several classes, unlike one that a test class has for itself.</summary>
    /// <remarks>Nothing says that a set-up knows them, so those are left out for which only a copy could keep its changes.</remarks>
    public IEnumerable<ITopologyFixture> FindSharedStaticFixtures() =>
        _staticFixtures.Where(entry => !_testClasses.ContainsKey(entry.Value)).Select(entry => entry.Key)
            .Where(fixture => fixture.TestBed is { IsDisposed: false } testBed && SetUpData.Of(testBed).HasKit(testBed));

    private static IEnumerable<string> ListOverrides(Type testClass) => testClass
        .GetMethods(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)
        .Where(method => method.GetBaseDefinition().DeclaringType != method.DeclaringType)
        .Select(method => $"{method.DeclaringType}.{method.Name}");

    private SetUpCode AddCode(SetUpDescription description)
    {
        var parts = description.HolderTypes.Select(type => type.ToString()).Concat(description.Methods).ToList();
        if (description.Methods.Count > 0)
        {
            // The methods of a base class do something else for a class that overrides what they call.
            parts.AddRange(ListOverrides(description.Type));
        }

        var code = _codes.GetOrAdd(string.Join('\n', parts.Order(StringComparer.Ordinal)), _ => new SetUpCode());
        code.AddUser();
        return code;
    }
}
