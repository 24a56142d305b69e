using System.Collections.Concurrent;
using Armadillo.Testing.WebProgram;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

[Slow]
public sealed partial class InProcessApplicationTests
{
    private const string Count = "SELECT count(*) FROM notes";

    [Fact]
    public Task Without_an_adapter_the_reset_returns_to_the_captured_state()
    {
        // The run of this assembly flows with the execution context.
        using var withoutAdapter = ExecutionContext.SuppressFlow();
        return Task.Run(ResetOnRequestAsync);
    }

    private static async Task ResetOnRequestAsync()
    {
        await using var postgres = new PostgresFixture();
        await using var host = new NotesHost(postgres);
        await postgres.StartAsync();
        host.StartServer();
        await postgres.CaptureBaselineAsync();

        foreach (var change in new[] { "INSERT INTO notes VALUES ('first')", "DROP TABLE notes", "DELETE FROM notes" })
        {
            await host.RunAsync(change);
            await postgres.ResetAsync();
            Assert.Equal(1L, await host.RunAsync(Count));
            Assert.Equal(1L, await host.CountWithEntityFrameworkAsync());
        }

        await postgres.Server.Instance.KillAsync();
        await postgres.ResetAsync();
        Assert.Equal(1L, await host.RunAsync(Count));
        var logged = new ConcurrentQueue<string>();
        using var log = postgres.ForwardTo(logged.Enqueue);
        LogNote(host.Logger, "without a test");
        Assert.Contains("Warning notes: note without a test", logged);
    }

    [LoggerMessage(LogLevel.Warning, "note {Text}")]
    private static partial void LogNote(ILogger logger, string text);

    /// <summary>An application that creates its table and seeds it when it starts.</summary>
    private sealed class NotesHost(PostgresFixture postgres) : WebApplicationFactory<Settings>
    {
        public ILogger Logger => Services.GetRequiredService<ILoggerFactory>().CreateLogger("notes");

        public async Task<object?> RunAsync(string sql)
        {
            await using var command = Services.GetRequiredService<NpgsqlDataSource>().CreateCommand(sql);
            return await command.ExecuteScalarAsync();
        }

        /// <summary>With options for its data source, Entity Framework Core has one that nobody else can reach.</summary>
        public async Task<long> CountWithEntityFrameworkAsync()
        {
            await using var scope = Services.CreateAsyncScope();
            var database = scope.ServiceProvider.GetRequiredService<DbContext>().Database;
            return await database.SqlQueryRaw<long>("SELECT count(*) AS \"Value\" FROM notes").SingleAsync();
        }

        protected override void ConfigureWebHost(IWebHostBuilder builder)
        {
            var connectionString = postgres.ConnectionString;
            builder
                .ConfigureLogging(logging => logging.ClearProviders().SetMinimumLevel(LogLevel.Warning).AddTestOutput(postgres))
                .ConfigureServices(services => services
                    .AddSingleton(_ => NpgsqlDataSource.Create(connectionString))
                    .AddDbContext<DbContext>(options =>
                        options.UseNpgsql(connectionString, npgsql => npgsql.ConfigureDataSource(source => source.EnableDynamicJson())))
                    .AddHostedService<Seed>());
        }
    }

    private sealed class Seed(NpgsqlDataSource database) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            await using var command = database.CreateCommand("CREATE TABLE notes (text text); INSERT INTO notes VALUES ('welcome')");
            await command.ExecuteNonQueryAsync(cancellationToken);
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
