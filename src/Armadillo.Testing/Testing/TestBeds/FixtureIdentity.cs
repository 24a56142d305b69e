using System.Reflection;
using Armadillo.Testing.Identity;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.TestBeds;

/// <summary>What decides whether a fixture may use the topology of another one. Taken before the fixture starts.</summary>
internal sealed class FixtureIdentity
{
    private const BindingFlags DeclaredFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly Fingerprint _spec;
    private readonly Fingerprint _services;
    private readonly Func<bool> _isReset;

    /// <summary>What the data that the fixture creates may depend on: its class and its fields. Null when it creates none.</summary>
    private readonly Fingerprint? _data;

    /// <param name="fixture">The fixture.</param>
    /// <param name="testBed">The test bed of the fixture, not yet started.</param>
    /// <param name="registrations">The services of the fixture.</param>
    /// <param name="createsData">Whether the fixture creates data after the start.</param>
    /// <param name="isReset">Returns whether the topology is reset to a baseline, which then must be that of all its fixtures.</param>
    public FixtureIdentity(object fixture, TestBed testBed, ServiceRegistrations registrations, bool createsData, Func<bool> isReset)
    {
        _isReset = isReset;
        FixtureType = fixture.GetType();
        _spec = Fingerprint.OfSpec(testBed.Spec.GetType().Name, testBed.Spec);
        _data = createsData ? Fingerprint.OfObject(FixtureType.Name, fixture) : null;

        // The result of the registration counts, because it shows everything that had an influence: overrides, arguments, static state.
        _services = Fingerprint.OfObject("Services", new
        {
            Options = testBed.LibraryOptions,
            TestOptions = testBed.Options,
            Registrations = registrations.All.Where(service => !ConfiguresLibraryOptions(service)).Select(Describe).ToList(),
        });

        object Describe(ServiceDescriptor service) => registrations.Defaults.IndexOf(service) is >= 0 and var index
            ? index
            : (service, FindHeldInstance(service, fixture));
    }

    public Type FixtureType { get; }

    /// <summary>What the startup of the fixture's application may depend on; null for a fixture that runs none.</summary>
    public Fingerprint? Application { get; init; }

    /// <summary>The method that creates the application for its baseline, or the delegate if that captures state; null for none.</summary>
    public object? BaselineApplication { get; init; }

    /// <summary>Whether the spec lets data survive the reset. All kits use the same name for that.</summary>
    public bool ExcludesFromReset => _spec.Parts.Any(part => part.Path.Contains(".ExcludeFromReset[", StringComparison.Ordinal));

    /// <summary>Says why the fixture cannot be compared with others; null when the description is complete.</summary>
    public string? Obstacle => (_spec.FirstOpaquePart ?? _services.FirstOpaquePart ?? (Application ?? _data)?.FirstOpaquePart) is { } part
        ? $"{part.Path} is {part.Text}, whose content cannot be compared"
        : null;

    /// <summary>Returns <see cref="Application"/>: the settings of a fixture, and the fields that its user has added.</summary>
    public static Fingerprint DescribeApplication(object fixture, IEnumerable<KeyValuePair<string, string>> settings)
    {
        var values = settings.OrderBy(entry => entry.Key, StringComparer.Ordinal)
            .ToDictionary(entry => entry.Key, object? (entry) => entry.Value);
        for (var type = fixture.GetType(); type?.IsDefined(typeof(IExcludesFields), inherit: false) is false; type = type.BaseType)
        {
            foreach (var field in type.GetFields(DeclaredFields))
            {
                values[$"{type.Name}.{field.Name.Split('>')[0].TrimStart('<')}"] = field.GetValue(fixture);
            }
        }

        return Fingerprint.OfObject(fixture.GetType().Name, values);
    }

    /// <summary>Returns whether both fixtures count against the same limit. Those with an application do even if they differ.</summary>
    public bool IsInPoolOf(FixtureIdentity other) =>
        Application is null && other.Application is null ? CanShareWith(other) : FixtureType == other.FixtureType;

    /// <summary>Returns whether both fixtures start the same servers in the same way.</summary>
    public bool HasServersOf(FixtureIdentity other) => _spec.Matches(other._spec) && _services.Matches(other._services);

    /// <summary>Returns whether both fixtures run the same code with the same values when their servers have started.</summary>
    public bool HasDataOf(FixtureIdentity other) => FixtureType == other.FixtureType
        && Equals(BaselineApplication, other.BaselineApplication)
        && AreEqual(Application, other.Application) && AreEqual(_data, other._data);

    /// <summary>Returns whether both fixtures can use one topology.</summary>
    /// <param name="other">A fixture that uses or has used the topology.</param>
    public bool CanShareWith(FixtureIdentity other)
    {
        if (!Equals(BaselineApplication, other.BaselineApplication) || !HasServersOf(other))
        {
            return false;
        }

        if (Application is not null)
        {
            return other.Application is not null && Application.Matches(other.Application);
        }

        // Without a reset, each class adds its data to that of the others, once.
        return AreEqual(_data, other._data) || (FixtureType != other.FixtureType && !_isReset());
    }

    /// <summary>Their results are compared instead, since the code that sets them often captures the whole fixture.</summary>
    public static bool ConfiguresLibraryOptions(ServiceDescriptor service) =>
        service.ServiceType == typeof(IConfigureOptions<ArmadilloOptions>) || service.ServiceType == typeof(IConfigureOptions<TestOptions>);

    private static bool AreEqual(Fingerprint? one, Fingerprint? other) => one is null || other is null ? one == other : one.Matches(other);

    /// <summary>Tests expect an object in the container to be the one that their fixture holds, such as a fake clock.</summary>
    private static ByReference? FindHeldInstance(ServiceDescriptor service, object fixture)
    {
        var instance = service.IsKeyedService ? service.KeyedImplementationInstance : service.ImplementationInstance;
        return instance is not null && Holds(fixture, instance) && !HasValueEquality(instance) ? new ByReference(instance) : null;
    }

    private static bool HasValueEquality(object instance) =>
        instance.GetType().GetMethod(nameof(Equals), [typeof(object)])?.DeclaringType != typeof(object);

    private static bool Holds(object fixture, object instance)
    {
        for (var type = fixture.GetType(); type is not null; type = type.BaseType)
        {
            var fields = type.GetFields(DeclaredFields);
            if (Array.Exists(fields, field => ReferenceEquals(field.GetValue(fixture), instance)))
            {
                return true;
            }
        }

        return ReferenceEquals(fixture, instance);
    }
}

/// <summary>The services of a fixture.</summary>
/// <param name="Defaults">Those that every fixture with this type of spec begins with.</param>
/// <param name="All">Those that it has after its own changes.</param>
internal sealed record ServiceRegistrations(List<ServiceDescriptor> Defaults, IReadOnlyList<ServiceDescriptor> All);
