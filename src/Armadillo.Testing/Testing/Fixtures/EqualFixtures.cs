using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Ownership;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Fixtures;

/// <summary>
/// Finds out whether fixtures of another class could share the servers of one that is starting. None of them may exist yet, so the spec
/// comes from a sample: an instance that joins no run and cannot start.
/// </summary>
/// <param name="definition">The fixture that is starting.</param>
/// <param name="spec">Its spec.</param>
/// <param name="run">Its run; null when no sample may be created.</param>
internal sealed class EqualFixtures(FixtureDefinition definition, ITopologySpec spec, AssemblyRun? run)
{
    private static readonly ConditionalWeakTable<AssemblyRun, ConcurrentDictionary<Type, Lazy<Sample?>>> _samples = [];

    /// <summary>The samples whose constructors are running, which have no other way to pass on their definitions.</summary>
    private static readonly ConditionalWeakTable<object, StrongBox<FixtureDefinition>> _definitions = [];

    /// <summary>Takes the definition of a new fixture if that is a sample.</summary>
    public static bool TryTakeSample(FixtureDefinition created)
    {
        if (!_definitions.TryGetValue(created.Fixture, out var box))
        {
            return false;
        }

        box.Value = created;
        return true;
    }

    /// <summary>Returns false only if the fixtures of a class are known to differ.</summary>
    public bool MayInclude(Type other)
    {
        if (other.IsAbstract)
        {
            return true;
        }

        if (FindSpecType(other) is not { } specType || specType != FindSpecType(definition.Fixture.GetType()))
        {
            return false;
        }

        if (run is null || _samples.GetOrCreateValue(run).GetOrAdd(other, type => new(() => TryCreateSample(type))).Value is not { } sample)
        {
            return true;
        }

        // A spec shares by default only with a reset, and then the data of one class must not be in the baseline of another.
        var hasOtherData = spec.SharesServersByDefault && (definition.CreatesData || sample.CreatesData);
        return !hasOtherData && sample.Spec.Matches(Fingerprint.OfSpec("", spec));
    }

    private static Type? FindSpecType(Type fixture)
    {
        for (var type = fixture; type is not null; type = type.BaseType)
        {
            if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(TopologyFixture<>))
            {
                return type.GenericTypeArguments[0];
            }
        }

        return null;
    }

    /// <summary>The constructor of such a class may acquire a resource, publish the instance, or rely on running once.</summary>
    private static bool MayHaveSideEffects(Type type) => CustomDisposal.IsImplementedBy(type)
        || AssemblyWideFixtures.ListTypes(type.Assembly).Concat(TestClasses.GetFixturesDeclaredByAssembly(type)).Contains(type)
        || type.GetMembers(BindingFlags.Public | BindingFlags.Static | BindingFlags.FlattenHierarchy)
            .Any(member => member is PropertyInfo or FieldInfo { IsLiteral: false, IsInitOnly: false });

    private static Sample? TryCreateSample(Type type)
    {
        if (type.GetConstructors() is not [var constructor] || constructor.GetParameters().Length > 0 || MayHaveSideEffects(type))
        {
            return null;
        }

        try
        {
            var fixture = RuntimeHelpers.GetUninitializedObject(type);
            var box = _definitions.GetOrCreateValue(fixture);
            constructor.Invoke(fixture, null);
            var created = box.Value!;
            var collection = new ServiceCollection().AddArmadillo();
            created.AddDefaultServices(collection);
            created.ConfigureServices(collection);
            using var services = collection.BuildServiceProvider();
            return new Sample(Fingerprint.OfSpec("", created.CreateSpec(services)), created.CreatesData);
        }
        catch (Exception)
        {
            // The tests of that class get the exception when their own fixture throws it.
            return null;
        }
    }

    private sealed record Sample(Fingerprint Spec, bool CreatesData);
}
