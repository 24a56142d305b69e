using System.Net;
using Armadillo.Testing.ArangoDb.Isolation;
using Armadillo.Testing.ArangoDb.Programs;
using Armadillo.Testing.ArangoDb.Specs;
using Armadillo.Testing.ArangoDb.Tests.Processes;
using Armadillo.Testing.Events;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.ArangoDb.Tests.Servers;

public sealed class TransportTests
{
    [Fact]
    [Trait(Needs.Trait, Needs.Process)]
    public async Task Databases_and_migrations_use_HTTP_2_on_the_Unix_socket()
    {
        await using var lab = new Lab();
        List<Version> versions = [];
        var migration = ArangoMigration.FromCode("version", async (database, _) => versions.Add(await GetVersionAsync(database)));
        var spec = Lab.SingleServer with { Http2 = true, UnixSockets = true, Migrations = [migration] };
        await using var single = await lab.Starter.StartAsync(spec);

        var fresh = await TestDatabaseFactory.CreateAsync(single, CancellationToken.None);
        versions.Add(await GetVersionAsync(fresh));
        fresh.Close();

        Assert.Equal([HttpVersion.Version20, HttpVersion.Version20, HttpVersion.Version20], versions);
        Assert.Empty(ListWarnings(single.Topology));

        // The TCP port stays open.
        File.Delete(Path.Combine(single.Server.Instance.Directories.Root, "arangod.sock"));
        await Assert.ThrowsAsync<HttpRequestException>(() => GetVersionAsync(single.Server.Database));
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Process)]
    public async Task A_transport_that_the_link_cannot_use_skips_the_test()
    {
        await using var tests = new TestSeries<Observed>(() => new());

        var skip = await Assert.ThrowsAsync<TestSkippedException>(() => tests.RunAsync(() => Task.CompletedTask));

        Assert.Matches("^Http2 has no effect.* UnixSockets has no effect", skip.Message);
    }

    [Fact]
    public async Task A_point_at_the_requests_of_a_server_with_TLS_names_TLS()
    {
        await using var lab = new Lab();
        await using var single = await lab.Starter.StartAsync(Lab.SingleServer with { TlsKeyFile = lab.WriteCertificate() });

        var error = await Assert.ThrowsAsync<InvalidOperationException>(
            () => single.FailurePoints.SetAsync(Requests.Any, ArangoErrors.Unavailable));

        Assert.Contains("because TLS encrypts them", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_existing_agency_skips_the_tests_unless_they_do_without_a_reset()
    {
        var spec = new AgencySpec { Arangod = Arangod.FromAddress(new Uri("http://127.0.0.1:1")) };

        Assert.Contains("ResetData = false", Assert.Throws<TestSkippedException>(spec.ToTopologySpec).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("emulator", "^EncryptionAtRest encrypts nothing")]
    [InlineData("docker:arangodb:3.12", "^UnixSockets has no effect")]
    [InlineData("http://127.0.0.1:8529", "^UnixSockets has no effect.* EncryptionAtRest has no effect")]
    public void Settings_without_effect_on_the_chosen_server_skip_the_test(string arangod, string reason)
    {
        var chosen = ArangodLocator.Find(arangod, null);
        var spec = new SingleServerSpec { Arangod = chosen, Http2 = true, UnixSockets = true, EncryptionAtRest = true };

        Assert.Matches(reason, Assert.Throws<TestSkippedException>(() => StartChecks.ThrowIfIneffective(spec)).Message);
    }

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    public async Task An_option_for_queries_that_the_emulator_ignores_skips_the_test()
    {
        await using var lab = new Lab();
        var options = StartupOptions.None.With("query.max-runtime", "0.2").With("query.fail-on-warning", "true");

        var skip = await Assert.ThrowsAsync<TestSkippedException>(() => lab.PlanAsync(Lab.SingleServer with { Options = options }));

        Assert.StartsWith("The emulator accepts query.max-runtime, but", skip.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<string> ListWarnings(Topology topology) =>
        topology.Events.Events.OfType<Note>().Where(note => note.IsWarning).Select(note => note.Text);

    private static async Task<Version> GetVersionAsync(TestDatabase database)
    {
        using var response = await database.HttpClient.GetAsync("_api/version");
        return response.EnsureSuccessStatusCode().Version;
    }

    [ObserveConnections]
    private sealed class Observed : SingleServerFixture
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) =>
            spec with { Arangod = Lab.TestedArangod, Http2 = true, UnixSockets = true };
    }
}
