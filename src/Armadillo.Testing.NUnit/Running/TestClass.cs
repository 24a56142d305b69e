using System.Reflection;
using Armadillo.Testing.Adapters;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Armadillo.Testing.NUnit.Running;

/// <summary>A test class with <see cref="TopologyTestsAttribute"/>: the arguments of its constructor, and the fixtures that live as long as it runs.</summary>
internal sealed class TestClass(Type type, IReadOnlyList<object?> suppliedArguments, bool sharesFixtures)
{
    private AssemblyRun? _ownRun;
    private ClassScope? _scope;

    public Type Type => type;

    public bool SharesFixtures => sharesFixtures;

    /// <summary>The run that its tests belong to: the assembly's, or without the assembly attribute its own. Null before the first test.</summary>
    public AssemblyRun? Run { get; private set; }

    /// <summary>One for each constructor parameter. Only those that are the same for all tests have a value.</summary>
    public IReadOnlyList<object?> Arguments => _scope?.Arguments ?? [];

    /// <summary>The fixtures that its tests use.</summary>
    public IReadOnlyList<ITopologyFixture> Fixtures => _scope?.Fixtures ?? [];

    /// <summary>Whether its constructor asks for more than fixtures and the arguments of its attribute.</summary>
    public bool AsksForServices => ConstructorParameters.Get(type).Any(parameter => suppliedArguments[parameter.Position] is Missing
        && !parameter.HasDefaultValue && !parameter.ParameterType.IsAssignableTo(typeof(ITopologyFixture)));

    public static TestFixture? FindTestFixture(ITest? test)
    {
        while (test is not (null or TestFixture))
        {
            test = test.Parent;
        }

        return (TestFixture?)test;
    }

    /// <summary>Starts what the class needs, before NUnit creates it.</summary>
    public void Begin(ITest currentTest)
    {
        if (Run is not null)
        {
            return;
        }

        Run = TestTree.GetRun(currentTest) ?? (_ownRun = sharesFixtures
            ? throw new InvalidOperationException(
                $"{type.Name} shares its fixtures with the assembly, which needs [assembly: {nameof(ArmadilloTestsAttribute)[..^"Attribute".Length]}].")
            : new AssemblyRun(NUnitProgress.Capture()) { TestAssembly = type.Assembly });
        using (Run.Enter())
        {
            var arguments = FillInFixtures([.. TestTree.GetEnclosingFixtures(currentTest)]);
            _scope = MissingTools.RunOrIgnore(
                FindTestFixture(currentTest)!, () => Blocking.Wait(() => ClassScope.BeginAsync(Run, type, arguments, sharesFixtures)));
        }
    }

    /// <summary>Stops what <see cref="Begin"/> started, after NUnit disposed the class.</summary>
    public void End()
    {
        var problems = new List<Exception>();
        if (Run is { } run)
        {
            using (run.Enter())
            {
                problems.AddRange(_scope is { } scope ? Blocking.Wait(scope.EndAsync) : []);
            }
        }

        try
        {
            Blocking.Wait(() => _ownRun?.DisposeAsync().AsTask() ?? Task.CompletedTask);
        }
        catch (Exception e)
        {
            problems.Add(e);
        }

        (Run, _ownRun, _scope) = (null, null, null);
        TestProblems.ThrowIfAny(problems);
    }

    /// <summary>Returns the constructor arguments when all tests use the same instance of the class. Missing ones become services that live as long.</summary>
    public object?[] CompleteArguments() => _scope!.CompleteArguments();

    private object?[] FillInFixtures(IReadOnlyList<ITopologyFixture> enclosingFixtures) =>
        [.. suppliedArguments.Zip(ConstructorParameters.Get(type), (value, parameter) => value is Missing ? enclosingFixtures.FirstOrDefault(parameter.ParameterType.IsInstanceOfType) ?? value : value)];
}

/// <summary>The suite around the class. NUnit disposes the class after its last hook, and the topology must outlive it.</summary>
internal sealed class TestClassSuite : TestSuite
{
    private readonly TestClass _class;

    public TestClassSuite(TestClass testClass, TestSuite fixture)
        : base(testClass.Type.Namespace, fixture.Name)
    {
        _class = testClass;
        Add(fixture);
        if (fixture.Properties.Get(PropertyNames.Order) is { } order)
        {
            // NUnit sorts the suites in a namespace, not what they contain.
            Properties.Set(PropertyNames.Order, order);
        }
    }

    private TestClassSuite(TestClassSuite suite, ITestFilter filter)
        : base(suite, filter) => _class = suite._class;

    /// <summary>A type that runners know, and that also contains nothing but fixtures.</summary>
    public override string TestType => "ParameterizedFixture";

    public override TAttr[] GetCustomAttributes<TAttr>(bool inherit) => typeof(TAttr) == typeof(ITestAction) ? [(TAttr)(object)new EndClassAction(_class)] : [];

    public override TestSuite Copy(ITestFilter filter) => new TestClassSuite(this, filter);

    private sealed class EndClassAction(TestClass testClass) : ITestAction
    {
        public ActionTargets Targets => ActionTargets.Suite;

        public void BeforeTest(ITest test)
        {
        }

        public void AfterTest(ITest test) => SuiteEnd.Run(testClass.End);
    }
}

/// <summary>Runs what ends with a suite. An exception becomes a failure of the suite: NUnit 4.3 lets it end the test host, and all other tests are lost.</summary>
internal static class SuiteEnd
{
    public static void Run(Action end)
    {
        try
        {
            end();
        }
        catch (Exception e)
        {
            TestExecutionContext.CurrentContext.CurrentResult.RecordTearDownException(e);

            // NUnit's adapter only logs the failure of a suite.
            ProcessExitCode.FailOnTestingPlatform();
        }
    }
}

/// <summary>Waits for asynchronous work in NUnit's synchronous hooks, on the thread pool, where no synchronization context can block it.</summary>
internal static class Blocking
{
    public static T Wait<T>(Func<Task<T>> work) => Task.Run(work).GetAwaiter().GetResult();

    public static void Wait(Func<Task> work) => Task.Run(work).GetAwaiter().GetResult();
}
