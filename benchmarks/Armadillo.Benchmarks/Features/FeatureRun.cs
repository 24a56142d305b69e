using Armadillo.Testing;

namespace Armadillo.Benchmarks.Features;

/// <summary>
/// Times one kit with one input. The cost of a reset is the time from the end of a test to the beginning of the next. The reference runs
/// in turn with it on a second server, and each test checks that the rows of its predecessor are gone.
/// </summary>
internal sealed class FeatureRun(Product product, ServerSource source, InputSize size)
{
    private const int ManyRows = 10_000;
    private const int SlowRounds = 3;
    private const int ParallelTests = 4;

    private string? Image => source is ServerSource.Image ? product.Container.Image : null;

    public async Task RunAsync()
    {
        var (start, stop) = (Compare("start", "Testcontainers"), Compare("stop", "Testcontainers"));
        await using var reference = new ReferenceServer(product, size.Tables);
        await (source is ServerSource.Image ? start.TimeTheirsAsync(reference.StartContainerAsync) : reference.StartInstalledAsync());
        var existingServer = source is ServerSource.Existing ? reference.Administrator : null;

        await using var suite = new Suite(() => product.CreateFixture(size.Tables, Image, existingServer));
        await start.TimeOursAsync(suite.BeginTestAsync);
        start.Print();
        await TimeResetAsync(suite, reference.Client, rows: 1, size.Rounds);
        await TimeResetAsync(suite, reference.Client, ManyRows, SlowRounds);
        await TimeReseedAsync(suite, reference.Client);
        await TimeSchemaResetAsync(suite);
        await suite.EndTestAsync();
        await TimeIsolatedTestsAsync(suite, reference.Client, parallel: 1);
        await TimeIsolatedTestsAsync(suite, reference.Client, ParallelTests);

        await stop.TimeOursAsync(() => suite.DisposeAsync().AsTask());
        if (source is ServerSource.Image)
        {
            await stop.TimeTheirsAsync(() => reference.DisposeAsync().AsTask());
        }

        stop.Print();
        await TimeMigrationAsync(existingServer);
    }

    private Comparison Compare(string feature, string reference) => new($"{product.Name}, {size.Tables}", feature, reference);

    private Task TimeResetAsync(Suite suite, Client reference, int rows, int rounds) =>
        TimeResetAsync(Compare($"reset, {rows} written", product.Cleanup), suite, reference, reference.CleanAsync, rows, rounds);

    private Task TimeReseedAsync(Suite suite, Client reference) => reference is SqlClient sql
        ? TimeResetAsync(Compare("reset, 1 written", "Respawn, WithReseed"), suite, sql, sql.ReseedAsync, rows: 1, SlowRounds)
        : Task.CompletedTask;

    private async Task TimeResetAsync(Comparison reset, Suite suite, Client reference, Func<Task> cleanAsync, int rows, int rounds)
    {
        await cleanAsync();
        for (var round = 0; round < rounds; round++)
        {
            await reference.WriteAsync(rows);
            await reset.TimeTheirsAsync(cleanAsync);
            await ActAsync(suite.Fixture, client => client.WriteAsync(rows));
            await reset.TimeOursAsync(suite.GoToNextTestAsync);
        }

        reset.Print();
    }

    /// <summary>The usual cleanups do not undo this.</summary>
    private async Task TimeSchemaResetAsync(Suite suite)
    {
        var reset = Compare("reset after DDL", "");
        for (var round = 0; round < SlowRounds; round++)
        {
            await ActAsync(suite.Fixture, client => client.ChangeSchemaAsync());
            await reset.TimeOursAsync(suite.GoToNextTestAsync);
        }

        reset.Print();
    }

    /// <summary>Tests that share one database and clean it must take turns, so the reference runs them one after another.</summary>
    private async Task TimeIsolatedTestsAsync(Suite suite, Client reference, int parallel)
    {
        var tests = Compare($"isolated tests, {parallel} at a time", product.Cleanup);
        for (var round = 0; round < Math.Max(SlowRounds, size.Rounds / parallel); round++)
        {
            await tests.TimeOursAsync(() => Task.WhenAll(
                Enumerable.Range(0, parallel).Select(_ => Task.Run(() => suite.RunIsolatedTestAsync(product.Resource, WriteAsync)))));
            await tests.TimeTheirsAsync(async () =>
            {
                for (var test = 0; test < parallel; test++)
                {
                    await reference.WriteAsync(1);
                    await reference.CleanAsync();
                }
            });
        }

        tests.Print();

        Task WriteAsync(object resource) => ActAsync(resource, client => client.WriteAsync(1), product.ResourceHasSchema);
    }

    /// <summary>The comment makes the files new to the cache of migrations.</summary>
    private async Task TimeMigrationAsync(string? existingServer)
    {
        if (product is not SqlProduct sql)
        {
            return;
        }

        var folder = Directory.CreateTempSubdirectory("benchmark-");
        try
        {
            for (var number = 1; number <= size.Files; number++)
            {
                var script = $"-- {folder.Name}\n{sql.GetMigration(number)}";
                await File.WriteAllTextAsync(Path.Combine(folder.FullName, $"V{number}__step.sql"), script);
            }

            var migrations = SqlMigration.FromDirectory(folder.FullName);
            var start = Compare($"start with {size.Files} new files", "");
            await using var suite = new Suite(() => sql.CreateFixture(migrations, Image, existingServer));
            await start.TimeOursAsync(suite.BeginTestAsync);
            start.Print();
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private async Task ActAsync(object owner, Func<Client, Task> actAsync, bool hasSchema = true)
    {
        await using var client = await product.ConnectAsync(product.GetConnectionString(owner), hasSchema ? size.Tables : 1);
        if (!hasSchema)
        {
            await client.CreateSchemaAsync();
        }

        if (await client.CountAsync() is > 0 and var left)
        {
            throw new InvalidOperationException($"A test on {product.Name} has found {left} rows of its predecessor.");
        }

        await actAsync(client);
    }
}
