namespace Armadillo.Testing.Tests.Baselines;

/// <summary>The resets that a spec can ask for without a kit.</summary>
public sealed class PlainServerResetTests
{
    [Fact]
    public async Task Each_test_finds_the_data_directory_as_the_first_one_did()
    {
        await using var tests = new TestSeries<Store>(() => new Store());
        var seen = new List<string>();

        for (var test = 0; test < 3; test++)
        {
            await tests.RunAsync(() =>
            {
                var data = tests.Fixture["store"].Directories.Data;
                var files = Directory.GetFiles(data, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal);
                seen.Add(string.Join(", ", files.Select(file => $"{Path.GetRelativePath(data, file)}: {File.ReadAllText(file)}")));
                File.WriteAllText(Path.Combine(data, "new"), "");
                Directory.Delete(Path.Combine(data, "folder"), recursive: true);
            });
        }

        Assert.Contains("seed: of the fixture", Assert.Single(seen.Distinct()), StringComparison.Ordinal);
    }

    [Fact]
    public void Only_a_server_that_uses_its_data_directory_and_has_no_other_reset_gets_it_back_by_default()
    {
        var server = new ServerSpec("store", "--dir={data}");

        Assert.True(server.ResetDataDirectory);
        Assert.False((server with { Arguments = ["{{data}}", "{temp}"] }).ResetDataDirectory);
        Assert.False((server with { Reset = static (_, _) => Task.CompletedTask }).ResetDataDirectory);
        Assert.False((server with { ResetDataDirectory = false }).ResetDataDirectory);
    }

    [Fact]
    public async Task Tests_that_share_their_data_keep_the_server_running()
    {
        await using var tests = new TestSeries<Store>(() => new Store { TestsShareData = true });

        await tests.RunAsync(() => { });

        Assert.Single(File.ReadAllLines(Path.Combine(tests.Fixture["store"].Directories.Data, "starts")));
    }

    [Fact]
    public async Task An_application_can_be_restarted_after_each_test()
    {
        await using var tests = new TestSeries<Forgetful>(() => new Forgetful());
        await tests.Fixture.StartAsync();
        var (application, other) = (tests.Fixture["app"].ProcessId, tests.Fixture["other"].ProcessId);

        Assert.Equal("", await tests.RunAsync(() => Assert.Equal(application, tests.Fixture["app"].ProcessId)));

        Assert.Equal(InstanceState.Running, tests.Fixture["app"].State);
        Assert.NotEqual(application, tests.Fixture["app"].ProcessId);
        Assert.Equal(other, tests.Fixture["other"].ProcessId);
    }

    /// <summary>The server adds a line to a file at each start.</summary>
    private sealed class Store() : SystemFixture(
        new ServerSpec("sh", "-c", "echo start >> \"$0/starts\"; echo up; exec sleep 1000", "{data}")
        {
            Name = "store",
            Readiness = Condition.LogLine("^up$"),
        })
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken)
        {
            var folder = Directory.CreateDirectory(Path.Combine(this["store"].Directories.Data, "folder"));
            return File.WriteAllTextAsync(Path.Combine(folder.FullName, "seed"), "of the fixture", cancellationToken);
        }
    }

    private sealed class Forgetful() : SystemFixture(
        new ServerSpec("sleep", "1000") { Name = "app", RestartAfterEachTest = true },
        new ServerSpec("sleep", "1000") { Name = "other" });
}
