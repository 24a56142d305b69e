using Armadillo.Testing.Postgres.Baselines;
using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

public sealed class UnloggedStateTests(ForeignServer shared) : IClassFixture<ForeignServer>
{
    /// <summary>Before PostgreSQL 17, <c>ALTER SYSTEM</c> refuses a custom setting that its session does not know.</summary>
    private const string Define = "SET app.flag = ''";

    /// <summary>The options of the library's own sessions override all of these but the first two.</summary>
    [Theory]
    [InlineData("app.flag", "on", "the loaded configuration")]
    [InlineData("work_mem", "9MB", "the settings of the server")]
    [InlineData("statement_timeout", "7s", "the settings of the server")]
    [InlineData("default_transaction_read_only", "on", "the settings of the server")]
    public async Task A_setting_that_the_server_has_loaded_is_noticed_although_its_file_is_as_before(string name, string value, string kind)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var client = shared.Server.SuperuserClient;
        var state = new UnloggedState(client);
        var before = await state.ReadAsync(limit.Token);
        Assert.Null(UnloggedState.FindChangedKind(before, await state.ReadAsync(limit.Token)));

        // The sessions of the reader stay idle meanwhile, so they handle the reload only when the file is as before.
        await using var other = new SuperuserClient(client.Server, client.Access);
        await other.ExecuteAsync([Define, $"ALTER SYSTEM SET {name} = '{value}'"], limit.Token);
        await ReloadAsync();
        await other.ExecuteAsync([Define, $"ALTER SYSTEM RESET {name}"], limit.Token);

        Assert.Equal(kind, UnloggedState.FindChangedKind(before, await state.ReadAsync(limit.Token)));
        Assert.Equal(kind, UnloggedState.FindChangedKind(before, await state.ReadAsync(limit.Token)));

        // Otherwise the next row would notice the end of this setting.
        await ReloadAsync();

        async Task ReloadAsync()
        {
            var loadTime = await ReadLoadTimeAsync();
            await other.ExecuteAsync(["SELECT pg_reload_conf()"], limit.Token);
            while (await ReadLoadTimeAsync() == loadTime)
            {
                await Task.Delay(10, limit.Token);
            }
        }

        async Task<string> ReadLoadTimeAsync() =>
            (await other.QueryAsync("SELECT pg_conf_load_time()::text", row => row.GetString(0), limit.Token))[0];
    }
}
