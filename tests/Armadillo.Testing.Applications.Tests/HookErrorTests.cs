using System.Collections;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>An error of the library inside a call of the user is a warning, and the call goes on.</summary>
public sealed class HookErrorTests
{
    [Fact]
    public void An_application_whose_configuration_cannot_be_listed_is_built()
    {
        ApplicationHosts.Observe();
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.Sources.Add(new Vault());

        using var host = builder.Build();
        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        Assert.Contains(HookBoundary.Warnings, line => line.Contains("in Vault.GetChildKeys", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(ClassSetUpMode.Automatic, false, true)]
    [InlineData(ClassSetUpMode.Shared, false, true)]
    [InlineData(ClassSetUpMode.PerClass, false, false)]
    [InlineData(ClassSetUpMode.Automatic, true, false)]
    public async Task A_guard_that_throws_when_it_is_read_fails_no_set_up(ClassSetUpMode mode, bool sharesData, bool isRead)
    {
        await using var tests = new TestSeries<ShopDatabase>(
            () => new ShopDatabase(new PostgresSpec()) { VerifyReset = false, ClassSetUps = mode, TestsShareData = sharesData });
        var series = new ClassSeries<ShopDatabase>(tests, "Class", typeof(UncountedRows));
        var earlierReads = UncountedRows.ReadCount;

        await series.SetUpAsync(() => UncountedRows.SeedAsync(tests.Fixture));

        await series.RunAsync(async () => Assert.Equal("tea", await tests.Fixture.RunAsync(ShopDatabase.Products)));
        Assert.Equal(isRead, UncountedRows.ReadCount > earlierReads);
    }

    private sealed class Vault : ConfigurationProvider, IConfigurationSource
    {
        public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

        public override IEnumerable<string> GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath) =>
            parentPath is null ? throw new NotSupportedException() : earlierKeys;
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

        public static async Task SeedAsync(ShopDatabase shop)
        {
            _cached ??= new UncountedRows(await shop.RunAsync("SELECT 1"));
            await shop.RunAsync(ShopDatabase.Seed("tea"));
        }

        public IEnumerator GetEnumerator() => new[] { row }.GetEnumerator();
    }
}
