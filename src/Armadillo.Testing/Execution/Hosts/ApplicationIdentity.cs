using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Hosts;

/// <summary>What decides the work of an application's startup: its name, its configuration and its services.</summary>
internal sealed class ApplicationIdentity
{
    /// <summary>How many delegates and objects lie between a registration and the values that count.</summary>
    private const int MaxDepth = 5;

    private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConditionalWeakTable<Assembly, object> _isTestAssembly = [];

    private readonly string _name;
    private readonly HashSet<KeyValuePair<string, string?>> _settings;

    /// <summary>Each type of service with the types, methods and values that its registrations consist of.</summary>
    private readonly HashSet<(Type Service, object? Part)> _services = [];

    public ApplicationIdentity(IHost host, IEnumerable<ServiceDescriptor> registrations)
    {
        _name = host.Services.GetRequiredService<IHostEnvironment>().ApplicationName;
        _settings = [.. host.Services.GetRequiredService<IConfiguration>().AsEnumerable()];
        foreach (var registration in registrations)
        {
            Add(registration.ServiceType, field: null, GetImplementation(registration), depth: 0);
        }
    }

    /// <summary>Names something in which another application differs, without values, which may be secret; null for nothing.</summary>
    public string? FindDifference(ApplicationIdentity other, bool comparesServices)
    {
        if (_name != other._name)
        {
            return "its name";
        }

        if (FindUnshared(_settings, other._settings).Select(setting => setting.Key).LastOrDefault() is { } key)
        {
            return $"the setting {key}";
        }

        if (comparesServices && FindUnshared(_services, other._services).Select(entry => entry.Service).FirstOrDefault() is { } service)
        {
            return $"the service {service.Name}";
        }

        return null;
    }

    private static object? GetImplementation(ServiceDescriptor service)
    {
        if (service.IsKeyedService)
        {
            return service.KeyedImplementationType ?? service.KeyedImplementationFactory ?? service.KeyedImplementationInstance;
        }

        return service.ImplementationType ?? service.ImplementationFactory ?? service.ImplementationInstance;
    }

    private static IEnumerable<T> FindUnshared<T>(HashSet<T> one, HashSet<T> other) =>
        one.Where(item => !other.Contains(item)).Concat(other.Where(item => !one.Contains(item)));

    private static bool IsTestAssembly(Assembly assembly) => _isTestAssembly.GetValue(
        assembly,
        static key => Array.Exists(key.GetReferencedAssemblies(), name => name.Name is "Microsoft.AspNetCore.Mvc.Testing"
            || name.Name == typeof(ApplicationIdentity).Assembly.GetName().Name)) is true;

    /// <summary>Only the code of the tests can make two applications differ, so the values inside of frameworks are left out.</summary>
    private bool IsOwn(Type type) => IsTestAssembly(type.Assembly) || type.Assembly.GetName().Name == _name;

    private void Add(Type service, FieldInfo? field, object? value, int depth)
    {
        if (value is null or string or Enum or Type or Assembly || value.GetType().IsPrimitive)
        {
            _services.Add((service, (field, value is IConvertible text ? text.ToString(CultureInfo.InvariantCulture) : value)));
            return;
        }

        _services.Add((service, value is Delegate code ? code.Method : value.GetType()));
        if (depth < MaxDepth)
        {
            foreach (var (partField, part) in ListParts(value))
            {
                Add(service, partField ?? field, part, depth + 1);
            }
        }
    }

    private IEnumerable<(FieldInfo? Field, object? Value)> ListParts(object value)
    {
        if (value is Delegate code)
        {
            return code.Target is null ? [] : [(null, code.Target)];
        }

        if (value is string[] or List<string>)
        {
            return [(null, string.Join('\n', ((IEnumerable)value).Cast<string>()))];
        }

        var fields = new List<FieldInfo>();
        for (var type = value.GetType(); type is not null; type = type.BaseType)
        {
            if (IsOwn(type))
            {
                // The fields in which the compiler caches lambdas fill up as the code runs.
                fields.AddRange(type.GetFields(OwnFields).Where(field => !field.Name.StartsWith("<>9", StringComparison.Ordinal)));
            }
            else if (type.IsDefined(typeof(CompilerGeneratedAttribute)) || type.Assembly == typeof(IOptions<>).Assembly)
            {
                // A framework wraps the lambdas that it is given, such as the one that chooses the migrations of a DbContext.
                fields.AddRange(type.GetFields(OwnFields).Where(field =>
                    field.FieldType.IsAssignableTo(typeof(Delegate)) && !field.Name.StartsWith("<>9", StringComparison.Ordinal)));
            }
        }

        return fields.Select(field => ((FieldInfo?)field, field.GetValue(value)));
    }
}
