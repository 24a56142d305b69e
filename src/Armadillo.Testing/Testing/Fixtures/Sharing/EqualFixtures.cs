using Armadillo.Testing.Specs;

namespace Armadillo.Testing.Fixtures;

/// <summary>
/// Decides whether fixtures of another class are to stay equal to one that is starting. Their spec is unknown, because none of them may
/// exist yet, and an extra call of their constructor could have side effects. A class that is left out only needs servers of its own.
/// </summary>
/// <param name="fixture">The class of the fixture that is starting.</param>
/// <param name="spec">Its spec.</param>
/// <param name="isSharingChosen">Whether a setting asks for shared servers, so that the suite may rely on them.</param>
internal sealed class EqualFixtures(Type fixture, ITopologySpec spec, Func<bool> isSharingChosen)
{
    /// <summary>Whether the suite relies on shared servers, or a second copy of them could not run.</summary>
    public bool MustShare => isSharingChosen() || !CanRunTwice(spec.ToTopologySpec());

    public bool MayInclude(Type other)
    {
        var common = ListClasses(fixture).Intersect(ListClasses(other)).ToList();
        var hasSameSpecType = common.Exists(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(TopologyFixture<>));
        if (!hasSameSpecType)
        {
            return false;
        }

        var hasCommonUserClass = common[0].Assembly != spec.GetType().Assembly && common[0].Assembly != typeof(EqualFixtures).Assembly;
        return hasCommonUserClass || MustShare;
    }

    private static bool CanRunTwice(TopologySpec topology) =>
        topology.Instances.All(instance => instance.IsLaunched) && CopyConflicts.Find(topology) is null;

    private static IEnumerable<Type> ListClasses(Type derived)
    {
        for (var type = derived; type is not null; type = type.BaseType)
        {
            yield return type;
        }
    }
}
