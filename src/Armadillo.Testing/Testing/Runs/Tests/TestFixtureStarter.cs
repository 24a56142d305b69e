using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Runs;

/// <summary>Finds and starts the fixtures of each test of a run, and ends the set-up of its class.</summary>
internal sealed class TestFixtureStarter(AssemblyRun run)
{
    public async Task<TestFixtures> StartAsync(Type testClass, IReadOnlyList<object?> arguments, SetUpScope? setUp)
    {
        await StartAssemblyFixturesAsync(testClass).ConfigureAwait(false);
        var declared = await StartFixturesAsync(testClass, arguments, setUp).ConfigureAwait(false);
        if (setUp is { IsPreparedForTests: false })
        {
            await setUp.PrepareTestAsync().ConfigureAwait(false);
        }

        var held = run.FindOwnedFixtures(setUp, testClass.Assembly).Concat(setUp?.TiedFixtures ?? []).Except(declared).ToList();
        return new TestFixtures(testClass, arguments, declared, held)
        {
            SetUp = setUp,
            PossiblyUsed = run.StartedFixtures.FindPossiblyUsed(testClass, setUp, [.. declared, .. held]),
        };
    }

    /// <summary>
    /// Starts the fixtures that the framework has created for the whole assembly. A test that does not ask for one may still depend on it.
    /// </summary>
    private Task StartAssemblyFixturesAsync(Type testClass) => Task.WhenAll(TestClasses.GetFixturesDeclaredByAssembly(testClass)
        .Select(type => run.Fixtures.FirstOrDefault(fixture => fixture.GetType() == type)?.StartForAssemblyAsync() ?? Task.CompletedTask));

    /// <summary>Starts the fixtures of the test class: those that the framework has created, and those that it does not know.</summary>
    private async Task<IReadOnlyList<ITopologyFixture>> StartFixturesAsync(
        Type testClass, IReadOnlyList<object?> arguments, SetUpScope? setUp)
    {
        var fixtures = arguments.OfType<ITopologyFixture>().Union(await StartRunFixturesAsync(testClass).ConfigureAwait(false)).ToList();
        foreach (var type in TestClasses.GetUndeclaredFixtures(testClass).Where(type => !fixtures.Any(type.IsInstanceOfType)))
        {
            fixtures.Add(await StartUndeclaredAsync(type, testClass, setUp).ConfigureAwait(false));
        }

        var declaredTypes = TestClasses.GetDeclaredFixtures(testClass);
        if (declaredTypes.FirstOrDefault(ReusedApplications.Includes) is { } reused)
        {
            throw new InvalidOperationException($"[ReuseApplication] has no effect on the {reused.Name} that the test framework creates "
                + $"for {testClass.Name}. Remove IClassFixture or ICollectionFixture, and keep the parameter of the constructor.");
        }

        await AddDeclaredAsync(declaredTypes).ConfigureAwait(false);
        if (fixtures.Count == 0 && TestClasses.GetConstructorParameters(testClass).Count > 0)
        {
            // Declarations on the class take precedence, and a class that asks for nothing needs no topology.
            await AddDeclaredAsync(TestClasses.GetFixturesDeclaredByAssembly(testClass)).ConfigureAwait(false);
        }

        if (fixtures.Count == 0)
        {
            fixtures.AddRange(await run.OwnFixtures.StartAsync(testClass.Assembly).ConfigureAwait(false));
        }

        var requesting = run.DescribeClass(
            testClass, fixtures, isBeforeTest: !run.SetUps.AreCreatedOnDemand, blocksWorker: setUp is { QueuesTests: true });
        foreach (var fixture in fixtures.FindAll(fixture => !fixture.IsRunning))
        {
            fixture.Owners.Class ??= requesting;
            fixture.Owners.OnlyClass ??= TestClasses.HasClassFixture(testClass, fixture.GetType()) ? testClass : null;
        }

        await Task.WhenAll(fixtures.Select(fixture => fixture.StartAsync())).ConfigureAwait(false);
        while (new TestServices(run, testClass, fixtures, held: []).ListMissingFixtures() is [var missing, ..])
        {
            var owned = run.FindOwnedFixtures(setUp, testClass.Assembly).Find(missing.IsInstanceOfType);
            fixtures.Add(owned ?? await StartUndeclaredAsync(missing, testClass, setUp).ConfigureAwait(false));
        }

        return fixtures;

        async Task AddDeclaredAsync(IEnumerable<Type> fixtureTypes)
        {
            foreach (var type in fixtureTypes.Where(type => !fixtures.Any(type.IsInstanceOfType)))
            {
                // Frameworks do not show which instance belongs to a class that does not ask for it. When classes that run in parallel have
                // declared the same type, they use one that lives as long as the assembly.
                switch (FindInstances(type, setUp))
                {
                    case [var fixture]:
                        fixtures.Add(fixture);
                        break;
                    case [var model, ..]:
                        fixtures.Add(await run.SharedFixtures.StartAsync(type, model).ConfigureAwait(false));
                        break;
                }
            }
        }
    }

    /// <summary>With pools, equal instances have different servers, so a class needs the one that was created in its scope.</summary>
    private List<ITopologyFixture> FindInstances(Type type, SetUpScope? setUp)
    {
        var instances = run.Fixtures.Where(type.IsInstanceOfType).ToList();
        return run.HasPools && instances.FindAll(fixture => fixture.Owners.Includes(setUp)) is [var own] ? [own] : instances;
    }

    private Task<ITopologyFixture> StartUndeclaredAsync(Type type, Type testClass, SetUpScope? setUp)
    {
        if (!ReusedApplications.Includes(type))
        {
            return run.SharedFixtures.StartAsync(type);
        }

        // Where the end of a class is not known, its fixture would never come back.
        return setUp is null || run.SetUps.AreCreatedOnDemand
            ? run.ReusedApplications.GetAsync(type, run, testClass: null)
            : run.ReusedApplications.GetAsync(type, setUp, run.DescribeClass(testClass, [], isBeforeTest: true));
    }

    /// <summary>Starts the fixtures of the run, and returns those that a class asks for in its constructor.</summary>
    private async Task<IEnumerable<ITopologyFixture>> StartRunFixturesAsync(Type testClass)
    {
        var fixtures = await run.OwnFixtures.StartAsync(testClass.Assembly).ConfigureAwait(false);
        if (fixtures.Length == 0)
        {
            return [];
        }

        var toFramework = TestClasses.GetDeclaredFixtures(testClass).Concat(TestClasses.GetFixturesDeclaredByAssembly(testClass));
        if (toFramework.Intersect(fixtures.Select(fixture => fixture.GetType())).FirstOrDefault() is { } twice)
        {
            throw new InvalidOperationException($"{testClass.Name} would have two instances of {twice.Name}: one from the test framework, "
                + "and one from AssemblyWideFixture. Remove either declaration; a constructor can ask for an assembly-wide fixture.");
        }

        var types = TestClasses.GetConstructorParameters(testClass).Select(parameter => parameter.ParameterType).ToList();
        return fixtures.Where(fixture => types.Contains(fixture.GetType()));
    }
}
