using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Sweeps;

/// <summary>Finds the services that a suite has replaced with fakes, and lets <see cref="ApplicationFakes"/> hand them out.</summary>
internal static class FakeRegistrations
{
    /// <summary>The platform and the logging libraries, whose interfaces tests replace for other reasons than to catch an effect.</summary>
    private static readonly string[] _infrastructure = ["System", "Microsoft", "Serilog", "NLog", "log4net"];

    /// <param name="services">The services of an application, with those of its tests.</param>
    /// <param name="code">Tells the tests from the application.</param>
    /// <param name="isIgnored">Gets the name of an interface, and returns whether its fake is left alone. Default: none is.</param>
    /// <param name="replayed">The fakes that the replays of the run have called. Default: those of this application alone.</param>
    public static void Wrap(IServiceCollection services, TestCode code, Predicate<string>? isIgnored = null, ReplayedFakes? replayed = null)
    {
        var fakes = new ApplicationFakes(code, replayed ?? new ReplayedFakes());
        fakes.Watch(service: null, () => Replace(services, fakes, isIgnored));
        services.AddSingleton(fakes);
    }

    private static void Replace(IServiceCollection services, ApplicationFakes fakes, Predicate<string>? isIgnored)
    {
        var code = fakes.Code;
        var faked = new HashSet<Type>();
        var registrations = services.Select(descriptor => new Registration(descriptor)).ToList();
        var parametersOfTests = registrations.Select(other => other.CreatedType).OfType<Type>()
            .Where(code.IsFake).SelectMany(type => type.GetConstructors()).SelectMany(constructor => constructor.GetParameters())
            .Select(parameter => parameter.ParameterType).Concat(code.ListParametersOfPipeline()).Where(type => !code.IsFake(type))
            .ToHashSet();
        foreach (var (index, registration) in registrations.Index().Where(entry => MayBeFake(entry.Item, code)))
        {
            var service = registration.Descriptor.ServiceType;
            if (isIgnored?.Invoke(FakeGap.Name(service)) == true)
            {
                continue;
            }

            if (FindObstacle(registration, code) is { } obstacle)
            {
                if (FakeProxy.HasCommands(service) && ListImplementations(registration, code).Any(code.IsFake))
                {
                    fakes.AddUnwatched(service, obstacle);
                }

                continue;
            }

            // The constructor of a test's own class may cast its argument.
            var reason = parametersOfTests.Contains(service) ? "a class of the tests gets it too" : FakeProxy.FindObstacle(service);
            faked.Add(service);
            var resolve = MoveAside(registration, services);
            services[index] = ServiceDescriptor.DescribeKeyed(
                service,
                registration.Descriptor.ServiceKey,
                (provider, _) => fakes.HandOut(service, resolve(provider), reason),
                ServiceLifetime.Transient);
        }

        if (faked.Count > 0)
        {
            SingletonCreation.Watch(services, faked, code);
        }
    }

    private static bool MayBeFake(Registration registration, TestCode code)
    {
        var service = registration.Descriptor.ServiceType;
        var isOfTests = registration.Implementation is { } type
            ? code.IsFake(type)
            : code.Contains(registration.Factory!.Method.Module.Assembly);
        if (!isOfTests || !service.IsInterface || IsInfrastructure(service))
        {
            return false;
        }

        // Such a factory usually creates the library's own client, which may be disposable and live in an assembly that is not loaded.
        if (registration is { Factory: not null, Descriptor.Lifetime: ServiceLifetime.Singleton } && !code.IsOfUser(service.Assembly))
        {
            return code.ListImplementations(service).Any(code.IsFake);
        }

        // An application that lives in the test assembly has its real services there. A fake is an object that a test holds.
        return !code.IsFake(service) || registration.Instance is not null;
    }

    /// <summary>ASP.NET Core Identity leaves its mails to an interface of its own.</summary>
    private static bool IsInfrastructure(Type service) =>
        _infrastructure.Contains(service.Namespace?.Split('.')[0]) && service.Name.Split('`')[0] != "IEmailSender";

    /// <summary>Returns why a registration must stay as it is; null when it can be moved.</summary>
    private static string? FindObstacle(Registration registration, TestCode code)
    {
        var descriptor = registration.Descriptor;
        if (descriptor.ServiceType.ContainsGenericParameters)
        {
            return "it is registered as an open generic type";
        }

        var attributes = (registration.CreatedType?.GetConstructors() ?? []).SelectMany(constructor => constructor.GetParameters())
            .SelectMany(parameter => parameter.GetCustomAttributes(inherit: false));
        var usesKey = descriptor.IsKeyedService
            && attributes.Any(attribute => attribute is ServiceKeyAttribute or FromKeyedServicesAttribute);
        if (usesKey || descriptor.ServiceKey == KeyedService.AnyKey)
        {
            return "it depends on its key";
        }

        // A scope disposes what a transient registration returns.
        var isDisposable = descriptor.Lifetime == ServiceLifetime.Singleton
            && ListImplementations(registration, code).Append(descriptor.ServiceType)
                .Any(type => type.IsAssignableTo(typeof(IDisposable)) || type.IsAssignableTo(typeof(IAsyncDisposable)));
        return isDisposable ? "it may be a disposable singleton" : null;
    }

    private static IEnumerable<Type> ListImplementations(Registration registration, TestCode code) =>
        registration.Implementation is { } type ? [type] : code.ListImplementations(registration.Descriptor.ServiceType);

    /// <summary>Registers the fake under a private key, so that the container still keeps its lifetime and disposes it.</summary>
    private static Func<IServiceProvider, object?> MoveAside(Registration registration, IServiceCollection services)
    {
        if (registration.Instance is { } instance)
        {
            return _ => instance;
        }

        var (descriptor, key) = (registration.Descriptor, new object());
        services.Add(registration.Implementation is { } type
            ? new ServiceDescriptor(typeof(object), key, type, descriptor.Lifetime)
            : new ServiceDescriptor(typeof(object), key, (provider, _) => registration.Create(provider), descriptor.Lifetime));
        return provider => provider.GetKeyedService<object>(key);
    }

    /// <summary>Reads keyed and other descriptors alike.</summary>
    private sealed record Registration(ServiceDescriptor Descriptor)
    {
        public object? Instance => Descriptor.IsKeyedService ? Descriptor.KeyedImplementationInstance : Descriptor.ImplementationInstance;

        public Delegate? Factory => Descriptor.IsKeyedService ? Descriptor.KeyedImplementationFactory : Descriptor.ImplementationFactory;

        /// <summary>The class that the container creates; null for an instance or a factory.</summary>
        public Type? CreatedType => Descriptor.IsKeyedService ? Descriptor.KeyedImplementationType : Descriptor.ImplementationType;

        /// <summary>Null for a factory.</summary>
        public Type? Implementation => CreatedType ?? Instance?.GetType();

        public object Create(IServiceProvider provider) => Descriptor.IsKeyedService
            ? Descriptor.KeyedImplementationFactory!(provider, Descriptor.ServiceKey)
            : Descriptor.ImplementationFactory!(provider);
    }
}
