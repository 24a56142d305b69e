#if !TUNIT && (NUNIT || !TOPOLOGY_TESTS)
#if !NUNIT
using Xunit;
#endif

namespace Armadillo.Testing.Scenarios.SetUps.Level1;

#if NUNIT
/// <summary>All classes use one static fixture, and all their tests wait for the same few workers.</summary>
[Parallelizable(ParallelScope.All)]
public abstract class SetUpOfStatic : OneTimeMethods
{
    protected override Shelf Shelf => Everywhere.Fixture.Shelf;
}

public sealed class SetUpOfStatic1 : SetUpOfStatic;
public sealed class SetUpOfStatic2 : SetUpOfStatic;
public sealed class SetUpOfStatic3 : SetUpOfStatic;
public sealed class SetUpOfStatic4 : SetUpOfStatic;
public sealed class SetUpOfStatic5 : SetUpOfStatic;
public sealed class SetUpOfStatic6 : SetUpOfStatic;
#else
public sealed class OnStatic<TClass>() : ClassFixture(typeof(TClass), () => Everywhere.Fixture.Shelf);

/// <summary>All classes use one static fixture, each in a collection of its own.</summary>
public abstract class SetUpOfStatic<TClass> : SetUpTests, IClassFixture<OnStatic<TClass>>
{
    protected override Shelf Shelf => Everywhere.Fixture.Shelf;
}

public sealed class SetUpOfStatic1 : SetUpOfStatic<SetUpOfStatic1>;
public sealed class SetUpOfStatic2 : SetUpOfStatic<SetUpOfStatic2>;
public sealed class SetUpOfStatic3 : SetUpOfStatic<SetUpOfStatic3>;
public sealed class SetUpOfStatic4 : SetUpOfStatic<SetUpOfStatic4>;
public sealed class SetUpOfStatic5 : SetUpOfStatic<SetUpOfStatic5>;
public sealed class SetUpOfStatic6 : SetUpOfStatic<SetUpOfStatic6>;
#endif
#endif
