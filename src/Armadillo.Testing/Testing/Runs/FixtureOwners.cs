using System.Runtime.CompilerServices;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Who has declared one fixture: the run, or some collections, classes and tests. Any other user is refused.</summary>
internal sealed class FixtureOwners(ITopologyFixture fixture)
{
    private readonly ConditionalWeakTable<object, object?> _owners = [];
    private volatile bool _includesRun;
    private volatile bool _outlivesClasses;
    private volatile bool _isSupplied;
    private volatile TestIdentity? _disposingTest;

    /// <summary>Whether all tests have the fixture.</summary>
    public bool IncludesRun => _includesRun;

    /// <summary>Whether an adapter has started the fixture for a class that asks for it.</summary>
    public bool IsSupplied => _isSupplied;

    /// <summary>The class for which an adapter starts the fixture; null for a fixture of the run, or one that code starts.</summary>
    public RequestingClass? Class { get; set; }

    /// <summary>The class for which alone the fixture was created; null if other classes may get it too.</summary>
    public Type? OnlyClass { get; set; }

    /// <summary>The run of the fixture, or that of the calling code if the fixture was created before it.</summary>
    public AssemblyRun? Run => fixture.AssemblyRun ?? AssemblyRun.Current ?? SetUpScope.Current?.Run;

    /// <summary>
    /// Whether code has started the fixture, and its tests share their data. No test can then miss a reset, so any test may use the
    /// fixture, as it would use a container that a <see cref="Lazy{T}"/> has started.
    /// </summary>
    private bool IsOpenToAll => !IsSupplied && fixture.TestBed is { SharesData: true };

    private string Name => fixture.GetType().Name;

    public void AddRun() => _includesRun = true;

    public void NoteSupplied() => _isSupplied = true;

    public void NoteDisposal(TestIdentity test) => _disposingTest = test;

    /// <summary>Returns the sentences that name the test which has disposed the fixture; null unless another test has done that.</summary>
    public string? ExplainDisposal(TestScope? currentTest)
    {
        if (_disposingTest is not { } test || test == currentTest?.Identity)
        {
            return null;
        }

        return $"{Name} was disposed by the test {test.DisplayName} or by its teardown. Later tests need the fixture, so delete that "
            + "call of Dispose or DisposeAsync.";
    }

    public void Add(SetUpScope scope)
    {
        _owners.TryAdd(scope.SetUp, null);
        _outlivesClasses |= scope.IsWholeRun;
    }

    /// <summary>Makes the calling test or set-up an owner.</summary>
    /// <returns>False when the caller is neither.</returns>
    public bool TryAddCaller()
    {
        if (TestScope.Find(Run) is { } test)
        {
            _owners.TryAdd(test, null);
            NoteStart(Run!, test.TestClass, test, test.SetUp);
            return true;
        }

        if (SetUpScope.Current is { } scope)
        {
            Add(scope);
            NoteStart(scope.Run, scope.Type, test: null, scope);
            return true;
        }

        return false;
    }

    /// <summary>Refuses calling code that has not declared the fixture.</summary>
    /// <param name="hasStarted">Whether the start of the fixture has begun.</param>
    /// <exception cref="InvalidOperationException">The message has the line to write.</exception>
    public void ThrowIfUndeclared(bool hasStarted)
    {
        if (IncludesRun || IsOpenToAll)
        {
            return;
        }

        if (Run is { } run && FindStranger(run, hasStarted) is { } user)
        {
            throw DeclarationAdvice.RefuseUndeclared(Name, user);
        }
    }

    /// <summary>Returns the class, set-ups and tests at whose end the fixture may stop; none if it lasts for the whole run.</summary>
    public List<object> ListTemporary()
    {
        var running = _owners.Select(entry => entry.Key)
            .Where(owner => owner is SetUp { Phase: not SetUpPhase.Ended } or TestScope { Leases.HasEnded: false });
        return _includesRun || _outlivesClasses ? [] : [.. running.Append(Class).OfType<object>()];
    }

    /// <summary>Returns whether a scope owns the fixture, or anything around that scope does.</summary>
    public bool Includes(SetUpScope? scope) => _includesRun || (scope?.SetUp.Chain ?? []).Any(level => _owners.TryGetValue(level, out _));

    public bool Includes(TestScope test) => _owners.TryGetValue(test, out _) || Includes(test.SetUp);

    /// <summary>A fixture of the test framework outlives the class that happens to start it, and is disposed without its help.</summary>
    private void NoteStart(AssemblyRun run, Type caller, TestScope? test, SetUpScope? scope)
    {
        if (!IsDeclaredBy(caller))
        {
            run.StartedFixtures.NoteOwner(fixture, test, scope);
        }
    }

    /// <summary>Returns the name of the calling code if that has not declared the fixture; otherwise null.</summary>
    private string? FindStranger(AssemblyRun run, bool hasStarted)
    {
        if (TestScope.Find(run) is { } test)
        {
            var isOwner = test.Has(fixture) || Includes(test);
            return isOwner || IsDeclaredBy(test.TestClass) ? null : test.TestClass.Name;
        }

        if (IsSupplied)
        {
            return null;
        }

        if (SetUpScope.Current is { SetUp.IsRunningCode: true } scope)
        {
            return Includes(scope) || IsDeclaredBy(scope.Type) ? null : $"The set-up of {scope.SetUp.Name}";
        }

        // The threads of an application belong to no test, and may use what is running.
        return hasStarted ? null : "Code outside of tests";
    }

    private bool IsDeclaredBy(Type testClass) => TestClasses.GetDeclaredFixtures(testClass)
        .Concat(TestClasses.GetFixturesDeclaredByAssembly(testClass)).Contains(fixture.GetType());
}
