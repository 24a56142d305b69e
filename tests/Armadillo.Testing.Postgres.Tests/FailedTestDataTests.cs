using System.IO.Compression;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

public sealed class FailedTestDataTests : IAsyncLifetime
{
    private const string Change =
        "UPDATE products SET stock = 9 WHERE id = 1; DELETE FROM products WHERE id = 2; INSERT INTO orders VALUES ('tea')";

    private static readonly string[] _rows =
        ["changed products  id=1, stock: … -> 9", "removed products  id=2", "added   orders  product=tea"];

    private readonly TestSeries<Shop> _series = new(() => new Shop());

    private TestOptions Options => _series.Fixture.Services.GetRequiredService<IOptions<TestOptions>>().Value;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _series.DisposeAsync();
        Directory.Delete(_series.Fixture.Bundles, recursive: true);
    }

    [Fact]
    public async Task The_output_and_the_bundle_have_the_rows_of_a_failed_test_and_of_no_other()
    {
        var passed = await _series.RunAsync(() => ExecuteAsync("INSERT INTO orders VALUES ('earlier')"));
        var exclusive = await FailAsync(Change);
        using var bundle = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(_series.Fixture.Bundles)));
        using var file = new StreamReader(bundle.GetEntry("changed-rows-of-postgres.txt")!.Open());
        var isolated = await _series.RunFailingAsync<TestDatabase>(database => database.ExecuteAsync(Change));
        var rolledBack = await FailAsync($"BEGIN; {Change}; ROLLBACK");
        Options.ShowChangedRows = false;
        var turnedOff = await FailAsync(Change);

        Assert.All([exclusive, isolated, await file.ReadToEndAsync()], text =>
        {
            Assert.Contains("the test has changed 3 rows of ", text, StringComparison.Ordinal);
            Assert.All(_rows, row => Assert.Contains(row, text, StringComparison.Ordinal));
        });
        Assert.Contains("the test has changed no row of postgres", rolledBack, StringComparison.Ordinal);
        Assert.All([passed, turnedOff], text => Assert.DoesNotContain("the test has changed", text, StringComparison.Ordinal));
    }

    private Task<string> FailAsync(string sql) => _series.RunFailingAsync(async () =>
    {
        await ExecuteAsync(sql);
        Assert.Fail("on purpose");
    });

    private async Task ExecuteAsync(string sql)
    {
        await using var source = NpgsqlDataSource.Create(_series.Fixture.ConnectionString);
        await using var command = source.CreateCommand(sql);
        await command.ExecuteNonQueryAsync();
    }

    private sealed class Shop() : UncachedFixture("""
        CREATE TABLE orders (product text);
        CREATE TABLE products (id int PRIMARY KEY, stock int);
        INSERT INTO products SELECT n, 10 FROM generate_series(1, 3) n
        """)
    {
        public string Bundles { get; } = Directory.CreateTempSubdirectory("armadillo-bundles-").FullName;

        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.BundleDirectory = Bundles);
    }
}
