using System.Runtime.CompilerServices;
using Armadillo.Testing.Kits;
using static Armadillo.Testing.Applications.Tests.ShopDatabase;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>A per-test set-up that does something else for the first test of its class.</summary>
public sealed class SkippedTestSetUpTests(LateStartupTests.Shop shop) : IClassFixture<LateStartupTests.Shop>
{
    private const string Insert = "INSERT INTO orders VALUES ('tea')";

    private int _count;

    [Fact]
    public async Task A_seed_for_only_the_first_test_fails_the_later_ones_with_the_line()
    {
        Assert.Null(await RunAsync<int>(nameof(ShopTests<>.Lists), Insert));

        Assert.Matches("for Lists and wrote nothing for Counts.*await fixture.OnceAsync", await RunAsync<int>(nameof(ShopTests<>.Counts)));
        Assert.NotNull(await RunAsync<int>(nameof(ShopTests<>.Counts)));
    }

    [Fact]
    public async Task A_set_up_may_skip_its_seed_for_a_test_with_other_attributes()
    {
        Assert.Null(await RunAsync<long>(nameof(ShopTests<>.Lists), Insert));
        Assert.Null(await RunAsync<long>(nameof(ShopTests<>.StartsEmpty)));
    }

    [Fact]
    public async Task A_set_up_may_read_only_once()
    {
        Assert.Null(await RunAsync<byte>(nameof(ShopTests<>.Lists), Products));
        Assert.Null(await RunAsync<byte>(nameof(ShopTests<>.Counts)));
    }

    [Fact]
    public async Task A_set_up_may_seed_each_time_and_read_only_once()
    {
        Assert.Null(await RunAsync<char>(nameof(ShopTests<>.Lists), Products, Insert));
        Assert.Null(await RunAsync<char>(nameof(ShopTests<>.Counts), Insert));
    }

    /// <summary>Runs a test whose set-up sends the statements, and returns the message of its refusal; null when there is none.</summary>
    private async Task<string?> RunAsync<TClass>(string method, params string[] setUp)
    {
        var tests = shop.Tests;
        var test = new Test(new TestIdentity($"{typeof(TClass)} {_count++}", method, MethodName: method));
        var scope = await tests.Run.BeginAsync(test, typeof(ShopTests<TClass>), [tests.Fixture], []);
        scope.Enter();
        foreach (var sql in setUp)
        {
            await tests.Fixture.RunAsync(sql);
        }

        var refusal = Record.Exception(scope.CheckSetUp);
        Assert.Empty(await scope.EndAsync(refusal is null ? TestOutcome.Passed : TestOutcome.Failed, refusal));
        return refusal?.Message;
    }

    /// <summary>Each type argument makes another test class.</summary>
    private abstract class ShopTests<TClass>
    {
        [Category("seeded")]
        public abstract TClass Lists();

        [Category("seeded")]
        public abstract TClass Counts();

        [Category("empty")]
        public abstract TClass StartsEmpty();
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class CategoryAttribute(string name, [CallerLineNumber] int line = 0) : Attribute
    {
        public string Name => name;

        public int Line => line;
    }

    private sealed class Test(TestIdentity identity) : ITestRun
    {
        TestIdentity ITestRun.Test => identity;

        public CancellationToken CancellationToken => CancellationToken.None;

        public void WriteOutput(string text)
        {
        }

        public void Attach(string name, string path)
        {
        }
    }
}
