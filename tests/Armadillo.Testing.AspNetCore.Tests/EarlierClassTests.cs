using Armadillo.Testing.NotesProgram;
using Armadillo.Testing.Tests;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.AspNetCore.Hosting;

namespace Armadillo.Testing.AspNetCore.Tests;

/// <summary>What a test is told about the classes and tests before it.</summary>
public sealed class EarlierClassTests
{
    private static int _startCount;
    private static int _failureCount;

    [Fact]
    public async Task A_failed_test_says_that_its_application_started_on_earlier_data()
    {
        await using var first = new TestSeries<SeedsOnce>(() => new());
        Assert.DoesNotContain("earlier start", await first.RunFailingAsync(FailAsync), StringComparison.Ordinal);
        await first.Fixture.DisposeAsync();
        var second = new TestSeries<SeedsOnce>(() => new(), first.Run);
        await using var fixture = second.Fixture;

        Assert.Matches("earlier start.*Tests:Sharing", await second.RunFailingAsync(FailAsync));
        Assert.DoesNotContain("earlier start", await second.RunAsync(() => { }), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(typeof(Failing), 1, 3)]
    [InlineData(typeof(Failing), 9, 2)]
    [InlineData(typeof(FailingWithMock), 9, 2)]
    public async Task A_failed_application_fails_its_class_and_one_further_class_tries_its_own_start(
        Type fixture, int failureCount, int startCount)
    {
        (_startCount, _failureCount) = (0, failureCount);
        await using var classes = new PooledClasses();

        for (var number = 1; number <= 3; number++)
        {
            var error = await Record.ExceptionAsync(() => classes.BeginAsync(typeof(Tuple<>).MakeGenericType(fixture)));
            Assert.Equal(number > failureCount, error is null);
        }

        Assert.Equal(startCount, _startCount);
    }

    [Fact]
    public async Task Later_failures_name_the_test_that_has_disposed_the_fixture()
    {
        const string Explanation = "disposed by the test test 1 .* delete that call";
        await using var tests = new TestSeries<SeedsOnce>(() => new());
        await tests.RunAsync(() => tests.Fixture.DisposeAsync().AsTask());

        Assert.Matches(Explanation, await tests.RunFailingAsync(() => tests.Fixture.CreateClient().GetAsync("/notes")));
        await tests.RunAsync(() =>
            Assert.Matches(Explanation, Assert.Throws<ObjectDisposedException>(() => tests.Fixture.Topology).Message));
    }

    private static Task FailAsync() => throw new InvalidDataException("on purpose");

    private class SeedsOnce : WebFixture<Notes>
    {
        public SeedsOnce()
            : base(Notebook.Database) => Settings["SeedsOnce"] = "true";
    }

    private class Failing : SeedsOnce
    {
        protected override void ConfigureWebHost(IWebHostBuilder builder)
        {
            if (++_startCount <= _failureCount)
            {
                throw new InvalidOperationException("on purpose");
            }
        }
    }

    private sealed class FailingWithMock : Failing
    {
        public Stream Mock { get; } = new MemoryStream();
    }
}
