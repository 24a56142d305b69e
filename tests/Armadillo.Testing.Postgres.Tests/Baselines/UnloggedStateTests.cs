using Armadillo.Testing.Postgres.Baselines;
using Armadillo.Testing.Postgres.Databases;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

public sealed class UnloggedStateTests : ServerTestBase
{
    [Fact]
    public async Task A_setting_that_the_server_has_loaded_is_noticed_although_its_file_is_as_before()
    {
        await using var server = await StartAsync();
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var client = server.SuperuserClient;
        var state = new UnloggedState(client);
        var before = await state.ReadAsync(limit.Token);
        Assert.Null(UnloggedState.FindChangedKind(before, await state.ReadAsync(limit.Token)));

        // The sessions of the reader stay idle meanwhile, so they handle the reload only when the file is as before.
        await using var other = new SuperuserClient(client.Server, client.Access);
        await other.ExecuteAsync(["ALTER SYSTEM SET work_mem = '9MB'", "SELECT pg_reload_conf()"], limit.Token);
        while (await other.QueryAsync("SHOW work_mem", row => row.GetString(0), limit.Token) is not ["9MB"])
        {
            await Task.Delay(10, limit.Token);
        }

        await other.ExecuteAsync(["ALTER SYSTEM RESET work_mem"], limit.Token);

        Assert.Equal("the settings of the server", UnloggedState.FindChangedKind(before, await state.ReadAsync(limit.Token)));
        Assert.Equal("the settings of the server", UnloggedState.FindChangedKind(before, await state.ReadAsync(limit.Token)));
    }
}
