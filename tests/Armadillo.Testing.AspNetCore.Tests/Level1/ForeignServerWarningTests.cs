using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;

namespace Armadillo.Testing.AspNetCore.Tests.Level1;

[Needs("postgres")]
public sealed class ForeignServerWarningTests
{
    private readonly ConcurrentQueue<string> _console = [];

    [Fact]
    public async Task A_connection_to_a_foreign_server_fails_no_test()
    {
        var address = "";
        await using var tests = Run(ScriptedProgram.Serve(_ => Task.Run(() => ForeignConnectionTests.Query(address))));
        await tests.Fixture.StartAsync();
        using var development = new DevelopmentServer(tests.Fixture.Topology["Shop"]);
        address = development.ConnectionString;

        var output = await tests.RunAsync(() => tests.Fixture.CreateClient().GetStringAsync("/"));

        var finding = $"The application has connected to PostgreSQL at {development.Address}";
        Assert.Contains(finding, output, StringComparison.Ordinal);
        Assert.StartsWith($"[Scripted] warning: {finding}", Assert.Single(_console), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_value_that_is_read_and_a_change_that_is_ignored_get_warnings()
    {
        await using var tests = Run(builder =>
        {
            builder.Configuration.AddInMemoryCollection([new("Read", "postgres://a.invalid"), new("Unread", "postgres://b.invalid")]);
            Assert.NotNull(builder.Configuration["Read"]);
            Assert.Null(builder.Configuration["Later"]);
            builder.Configuration.AddInMemoryCollection([new("Later", "postgres://c.invalid")]);
            Assert.NotNull(builder.Configuration["Later"]);
            builder.Configuration["ConnectionStrings:Shop"] += ";Search Path=shop";
            return builder.Build().RunAsync();
        });

        await tests.RunAsync(() => tests.Fixture.CreateClient());

        Assert.Collection(
            _console,
            line => Assert.Contains("reads Read, which leads to PostgreSQL at a.invalid:5432", line, StringComparison.Ordinal),
            line => Assert.Contains("reads Later, which leads to PostgreSQL at c.invalid:5432", line, StringComparison.Ordinal),
            line => Assert.Matches("changes ConnectionStrings:Shop.*ignored.*{Shop:connectionString};", line));
    }

    private TestSeries<Scripted> Run(Func<WebApplicationBuilder, Task> mainAsync) => new(
        () => new Scripted(new PostgresSpec { Name = "Shop" }) { IsLevel1 = true }.With(mainAsync),
        new AssemblyRun(static _ => { }) { Warn = _console.Enqueue });
}
