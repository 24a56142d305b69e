using System.ComponentModel;
using System.Reflection;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Runs;

namespace Armadillo.Testing.Adapters;

/// <summary>A test class while its tests run, for frameworks that let the adapter create its instances and fixtures.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ClassScope
{
    private readonly Type _testClass;
    private readonly FixtureCache? _classFixtures;
    private readonly TestServices _services;

    private ClassScope(
        Type testClass, IReadOnlyList<object?> arguments, IReadOnlyList<ITopologyFixture> fixtures, FixtureCache? classFixtures, TestServices services)
    {
        _testClass = testClass;
        Arguments = arguments;
        Fixtures = fixtures;
        _classFixtures = classFixtures;
        _services = services;
    }

    /// <summary>One argument for each parameter of the constructor; <see cref="Missing"/> for what the scope of a test supplies.</summary>
    public IReadOnlyList<object?> Arguments { get; }

    /// <summary>The fixtures that the class uses: its arguments, its type arguments and those of its services.</summary>
    public IReadOnlyList<ITopologyFixture> Fixtures { get; }

    private ReusedApplications? Applications { get; init; }

    /// <summary>
    /// Begins a test class: starts the fixtures that its constructor asks for, and those that are its type arguments. When one fails, the
    /// others are stopped.
    /// </summary>
    /// <param name="assemblyRun">The run.</param>
    /// <param name="testClass">The class.</param>
    /// <param name="arguments">The adapter's arguments, one for each parameter of the constructor; <see cref="Missing"/> where it has none.</param>
    /// <param name="sharesFixtures">Whether its fixtures belong to the assembly. Otherwise they live as long as the class.</param>
    /// <returns>The scope of the class; call its EndAsync after the last test.</returns>
    public static async Task<ClassScope> BeginAsync(AssemblyRun assemblyRun, Type testClass, IReadOnlyList<object?> arguments, bool sharesFixtures)
    {
        ArgumentNullException.ThrowIfNull(assemblyRun);
        ArgumentNullException.ThrowIfNull(testClass);
        ArgumentNullException.ThrowIfNull(arguments);
        var requesting = sharesFixtures
            ? null
            : assemblyRun.DescribeClass(testClass, arguments.OfType<ITopologyFixture>(), isBeforeTest: false);
        var classFixtures = sharesFixtures ? null : new FixtureCache(assemblyRun.Services) { Class = requesting, OnlyClass = testClass };
        var applications = assemblyRun.ReusedApplications;
        var startedFixtures = classFixtures ?? assemblyRun.SharedFixtures;
        try
        {
            // Started in parallel, then awaited.
            var startTasks = TestClasses.GetConstructorParameters(testClass)
                .Select(parameter => parameter.ParameterType)
                .Zip(arguments, (type, argument) => argument is Missing && TestClasses.IsFixture(type) ? StartAsync(type) : null)
                .ToList();
            var typeArguments = testClass.GenericTypeArguments.Where(type => TestClasses.IsFixture(type) && !arguments.Any(type.IsInstanceOfType))
                .Select(StartAsync).ToList();
            await Task.WhenAll([.. startTasks.OfType<Task>(), .. typeArguments]).ConfigureAwait(false);
            List<object?> completeArguments = [.. arguments.Zip(startTasks, (argument, start) => start is null ? argument : start.GetAwaiter().GetResult())];
            List<ITopologyFixture> fixtures = [.. completeArguments.OfType<ITopologyFixture>().Concat(await Task.WhenAll(typeArguments).ConfigureAwait(false)).Distinct()];
            while (new TestServices(assemblyRun, testClass, fixtures, held: []).ListMissingFixtures() is [var missing, ..])
            {
                fixtures.Add(await StartAsync(missing).ConfigureAwait(false));
            }

            var services = new TestServices(assemblyRun, testClass, fixtures, held: []) { FrameworkArguments = completeArguments };
            return new ClassScope(testClass, completeArguments, fixtures, classFixtures, services) { Applications = applications };
        }
        catch (Exception e)
        {
            assemblyRun.CiReport.Annotate("Servers could not be started", e, seen: null, testClass, method: null);

            // The failed start matters more than errors while stopping.
            await (classFixtures?.StopAsync(new Problems()) ?? Task.CompletedTask).ConfigureAwait(false);
            applications.Release(classFixtures);
            throw;
        }

        Task<ITopologyFixture> StartAsync(Type type)
        {
            if (AssemblyWideFixtures.ListTypes(testClass.Assembly).Contains(type))
            {
                return assemblyRun.OwnFixtures.StartAsync(type);
            }

            return ReusedApplications.Includes(type)
                ? applications.GetAsync(type, startedFixtures, requesting)
                : startedFixtures.StartAsync(type);
        }
    }

    /// <summary>Returns the arguments for an instance that serves all tests of the class. Scoped services live as long as the class.</summary>
    /// <exception cref="TestServiceException">An argument cannot be supplied; the message contains the remedy.</exception>
    public object?[] CompleteArguments() =>
        [.. TestClasses.GetConstructorParameters(_testClass).Zip(Arguments, (parameter, argument) => argument is not Missing ? argument : parameter.HasDefaultValue ? parameter.DefaultValue : _services.Resolve(parameter.ParameterType))];

    /// <summary>Stops the fixtures that were started for this class. Never throws.</summary>
    /// <returns>All errors.</returns>
    public async Task<IReadOnlyList<Exception>> EndAsync()
    {
        var problems = new Problems();
        await _services.DisposeAsync(problems).ConfigureAwait(false);
        await (_classFixtures?.StopAsync(problems) ?? Task.CompletedTask).ConfigureAwait(false);
        Applications?.Release(_classFixtures);
        return problems.All;
    }
}
