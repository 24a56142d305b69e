using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.Configuration;
using Npgsql;

namespace Armadillo.Testing.AspNetCore.Tests;

[Needs("postgres")]
public sealed class ForeignConnectionTests
{
    private readonly ConcurrentQueue<string> _console = [];

    /// <summary>Stands for a static field of the application.</summary>
    private string? _address;

    [Fact]
    public async Task A_pooled_connection_counts_for_the_application_and_not_for_the_test_that_has_opened_it()
    {
        await using var tests = Run(() => CreateShop());
        await tests.Fixture.StartAsync();
        using var development = new DevelopmentServer(tests.Fixture.Topology["Shop"]);
        _address = development.ConnectionString;
        await tests.RunAsync(() => Query(_address));
        Assert.Empty(_console);

        var (_, problems) = await tests.TryRunAsync(() => RequestAsync(tests.Fixture), [tests.Fixture]);

        var finding = $"The application connects to PostgreSQL at {development.Address}";
        Assert.Contains(finding, Assert.Single(problems).Message, StringComparison.Ordinal);
        Assert.StartsWith($"[Scripted] warning: {finding}", Assert.Single(_console), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_disposed_copy_fails_only_its_own_test_and_an_allowed_server_fails_none()
    {
        await using var tests = Run(() => CreateShop());
        await tests.Fixture.StartAsync();
        using var development = new DevelopmentServer(tests.Fixture.Topology["Shop"]);
        _address = development.ConnectionString;

        var (_, problems) = await tests.TryRunAsync(RequestCopyAsync, [tests.Fixture]);

        Assert.Contains($"AllowForeignServer(\"{development.Address}\")", Assert.Single(problems).Message, StringComparison.Ordinal);
        tests.Fixture.AllowForeignServer(development.Address);
        await tests.RunAsync(RequestCopyAsync);

        async Task RequestCopyAsync()
        {
            await using var copy = tests.Fixture.WithWebHostBuilder(_ => { });
            await copy.CreateClient().GetAsync("/");
        }
    }

    [Fact]
    public async Task A_configured_address_is_refused_to_other_code_and_an_unknown_one_is_not()
    {
        await using var tests = Run(() => CreateShop());
        await tests.Fixture.StartAsync();
        using var development = new DevelopmentServer(tests.Fixture.Topology["Shop"]);
        using var unknown = new DevelopmentServer(tests.Fixture.Topology["Shop"]);

        var (_, problems) = await tests.TryRunAsync(UseBothAsync, [tests.Fixture]);

        Assert.Contains("Settings[\"Reports:Database\"]", Assert.Single(problems).Message, StringComparison.Ordinal);

        async Task UseBothAsync()
        {
            await using var copy = tests.Fixture.Copy(builder =>
            {
                builder.Configuration.AddInMemoryCollection([new("Reports:Database", development.ConnectionString)]);
                return builder.Build().RunAsync();
            });
            copy.StartServer();
            Query(unknown.ConnectionString);
            Assert.Throws<NpgsqlException>(() => Query(development.ConnectionString));
            Assert.False(development.HasAccepted);
        }
    }

    [Fact]
    public async Task A_closed_port_that_a_test_has_set_is_no_finding()
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await using var tests = Run(() => CreateShop());
        tests.Fixture.Settings["ConnectionStrings:Shop"] = $"Host={closed.LocalEndPoint};Database=shop;Username=shop";

        await tests.RunAsync(async () => Assert.False((await RequestAsync(tests.Fixture)).IsSuccessStatusCode));

        Assert.Empty(_console);
    }

    [Fact]
    public async Task The_server_of_another_fixture_is_named_as_static_state()
    {
        await using var first = Run(() => CreateShop());
        await using var second = Run(() => CreateShop());
        await first.RunAsync(() => RequestAsync(first.Fixture));

        var (_, problems) = await second.TryRunAsync(() => RequestAsync(second.Fixture), [second.Fixture]);

        Assert.Matches("PostgreSQL server of another fixture.*static state.*AssemblyWideFixture", Assert.Single(problems).Message);
    }

    [Fact]
    public async Task A_server_that_only_tests_have_used_gets_one_line_at_the_end()
    {
        var tests = Run(() => new Scripted(new PostgresSpec { Name = "Shop" }, new PostgresSpec { Name = "Reports" })
            .With(ScriptedProgram.Serve(QueryAsync)));
        await using (tests)
        {
            await tests.RunAsync(() => Query(tests.Fixture.GetServer<PostgresServer>("Reports").ConnectionString));
            await tests.RunAsync(() => RequestAsync(tests.Fixture));
            Assert.Empty(_console);
        }

        Assert.StartsWith("[Scripted] The application has never connected to Reports", Assert.Single(_console), StringComparison.Ordinal);
    }

    private static Task<HttpResponseMessage> RequestAsync(Scripted shop) => shop.CreateClient().GetAsync("/");

    internal static void Query(string connectionString)
    {
        using var connection = new NpgsqlConnection(connectionString);
        connection.Open();
        using var command = new NpgsqlCommand("SELECT 1", connection);
        command.ExecuteScalar();
    }

    private Task QueryAsync(IConfiguration configuration) => Task.Run(() => Query(_address ??= configuration.GetConnectionString("Shop")!));

    private Scripted CreateShop() => new Scripted(new PostgresSpec { Name = "Shop" }).With(ScriptedProgram.Serve(QueryAsync));

    private TestSeries<Scripted> Run(Func<Scripted> create) => new(create, new AssemblyRun(static _ => { }) { Warn = _console.Enqueue });
}
