using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>Two test classes with the same fixture, run without a test framework so that they are sure to overlap.</summary>
public sealed class ParallelTests
{
    [Fact]
    public async Task Tests_of_two_classes_run_at_the_same_time_on_one_server()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var first = new Shop();
        await using var second = new Shop();

        var scopes = new[] { await BeginAsync(run, "first", first), await BeginAsync(run, "second", second) };

        var databases = scopes.Select(scope => (TestDatabase)scope.Resolve(typeof(TestDatabase))).ToList();
        Assert.Equal(databases[0].Port, databases[1].Port);
        Assert.NotEqual(databases[0].Name, databases[1].Name);
        Assert.All(await Task.WhenAll(databases.Select(database => database.ExecuteScalarAsync<long>("SELECT count(*) FROM products"))), count => Assert.Equal(2, count));
        foreach (var scope in scopes)
        {
            Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
        }
    }

    private static Task<TestScope> BeginAsync(AssemblyRun run, string name, Shop shop) => run.BeginAsync(new SomeTest(name), typeof(AsksForDatabase), [shop], []);
}
