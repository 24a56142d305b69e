namespace Armadillo.Testing.MariaDb.Tests;

/// <summary>Starts, ends and kills overlapping runs in a seeded order, while a developer creates objects that resemble theirs.</summary>
internal sealed class SeededRuns(DeveloperServer developer, MariaDbSpec spec, int seed)
{
    private const string Objects = "SELECT schema_name FROM information_schema.schemata; SELECT user FROM mysql.user";

    private readonly Random _random = new(seed);
    private readonly List<KitTopology> _started = [];
    private readonly List<KitTopology> _living = [];
    private readonly Dictionary<string, string> _databases = [];
    private readonly Dictionary<string, string> _users = [];

    public async Task AssertForeignDataStaysAsync()
    {
        var before = await developer.ListAsync(Objects);
        try
        {
            await AddDatabaseAsync("Sh_p", "CREATE TABLE notes AS SELECT 1 AS id");
            await AddDatabaseAsync("ship", "CREATE TABLE notes AS SELECT 2 AS id");
            for (var round = 0; round < Matrix.Choose(usual: 3, inMatrix: 5); round++)
            {
                await RunRoundAsync(round);
            }

            foreach (var run in _living)
            {
                await run.Topology.StopAsync();
            }

            await (await KitTopology.StartAsync(spec)).DisposeAsync();

            var expected = before.Concat(_databases.Keys).Concat(_users.Keys);
            Assert.Equal(expected.Order(StringComparer.Ordinal), (await developer.ListAsync(Objects)).Order(StringComparer.Ordinal));
        }
        finally
        {
            foreach (var run in _started)
            {
                await run.DisposeAsync();
            }
        }

        foreach (var (database, dump) in _databases)
        {
            Assert.Equal(dump, await developer.DumpAsync(database));
            await developer.RunAsync($"DROP DATABASE `{database}`");
        }

        foreach (var (user, grants) in _users)
        {
            Assert.Equal(grants, await developer.ShowGrantsAsync(user));
            await developer.RunAsync($"DROP USER `{user}`");
        }
    }

    private async Task RunRoundAsync(int round)
    {
        var run = await KitTopology.StartAsync(round % 2 == 0 ? spec with { Database = "sh_p", User = "clerk" } : spec);
        _started.Add(run);
        _living.Add(run);
        var (lease, user) = (await developer.FindLeaseAsync(run), run.Instance.Access["user"]);
        var copy = await run.TakeAsync<TestMariaDb>();
        await AddDatabaseAsync($"{lease}_{_random.Next(2, 20_301_231)}", await developer.DumpAsync(copy.Name));

        // An account with the same privileges, as tools for administrators clone it.
        var clone = $"Clerk{round}";
        await developer.RunAsync($"CREATE USER {clone}; {(await developer.ShowGrantsAsync(user)).Replace($"`{user}`@", $"`{clone}`@")}");
        _users[clone] = await developer.ShowGrantsAsync(clone);
        foreach (var other in _living)
        {
            Assert.Equal("1", await MariaDbQuery.RunAsync(other.Instance.Access["connectionString"], "SELECT n FROM total"));
        }

        if (round == 0)
        {
            return;
        }

        var victim = _living[_random.Next(_living.Count)];
        _living.Remove(victim);
        if (round % 2 == 1)
        {
            await developer.KillAsync(victim);
            return;
        }

        // The developer keeps the data of a run for a later look.
        var database = victim.Instance.Access["database"];
        var dump = await developer.DumpAsync(database);
        await victim.Topology.StopAsync();
        await AddDatabaseAsync(database, dump);
    }

    private async Task AddDatabaseAsync(string name, string dump)
    {
        await developer.LoadAsync(name, dump);
        _databases[name] = await developer.DumpAsync(name);
    }
}
