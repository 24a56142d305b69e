using System.Collections;
using Armadillo.Testing.Redis;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Applications.Tests.Level1;

public sealed class ThrowingGuardTests
{
    [Theory]
    [InlineData(ClassSetUpMode.Automatic, false, true)]
    [InlineData(ClassSetUpMode.Shared, false, true)]
    [InlineData(ClassSetUpMode.PerClass, false, false)]
    [InlineData(ClassSetUpMode.Automatic, true, false)]
    public async Task A_guard_that_throws_when_it_is_read_fails_no_set_up(ClassSetUpMode mode, bool sharesData, bool isRead)
    {
        await using var tests = Series.AtLevel1(() => new Cache(mode) { TestsShareData = sharesData });
        var series = new ClassSeries<Cache>(tests, "Class", typeof(UncountedRows));
        var earlierReads = UncountedRows.ReadCount;

        await series.SetUpAsync(() => UncountedRows.SeedAsync(tests.Fixture));

        await series.RunAsync(async () => Assert.Equal("tea", await tests.Fixture.Server.ExecuteAsync("GET", "order")));
        Assert.Equal(isRead, UncountedRows.ReadCount > earlierReads);
    }

    private sealed class Cache(ClassSetUpMode mode) : RedisFixture
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.ClassSetUps = mode);
    }

    private sealed class UncountedRows(string row) : IEnumerable
    {
        private static UncountedRows? _cached;

        public static int ReadCount { get; private set; }

        public int Count
        {
            get
            {
                ReadCount++;
                throw new NotSupportedException(row);
            }
        }

        public static async Task SeedAsync(Cache cache)
        {
            _cached ??= new UncountedRows($"{await cache.Server.ExecuteAsync("PING")}");
            await cache.Server.ExecuteAsync("SET", "order", "tea");
        }

        public IEnumerator GetEnumerator() => new[] { row }.GetEnumerator();
    }
}
