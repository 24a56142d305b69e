using System.Runtime.CompilerServices;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Ownership;

/// <summary>Who has declared one fixture: the run, or some collections, classes and tests.</summary>
internal sealed class FixtureOwners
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

    public void AddRun() => _includesRun = true;

    public void NoteSupplied() => _isSupplied = true;

    public void NoteDisposal(TestIdentity test) => _disposingTest = test;

    /// <summary>Returns the sentences that name the test which has disposed the fixture; null unless another test has done that.</summary>
    public string? ExplainDisposal(string fixture, TestScope? currentTest)
    {
        if (_disposingTest is not { } test || test == currentTest?.Identity)
        {
            return null;
        }

        return $"{fixture} was disposed by the test {test.DisplayName} or by its teardown. Later tests need the fixture, so delete that "
            + "call of Dispose or DisposeAsync.";
    }

    public void Add(SetUpScope scope)
    {
        _owners.TryAdd(scope.SetUp, null);
        _outlivesClasses |= scope.IsWholeRun;
    }

    public void Add(TestScope test) => _owners.TryAdd(test, null);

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
}
