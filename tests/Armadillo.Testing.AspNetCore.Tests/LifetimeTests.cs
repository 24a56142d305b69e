using System.Collections.Concurrent;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.NotesProgram;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Armadillo.Testing.AspNetCore.Tests;

public sealed class LifetimeTests
{
    [Fact]
    public async Task A_request_of_the_seed_can_ask_for_a_server_even_under_Kestrel()
    {
        await using var notebook = new Notebook
        {
            Configure = (self, builder) => builder.UseSetting("urls", "http://127.0.0.1:0").ConfigureTestServices(services =>
                services.AddScoped(_ => new Notes(self.GetServer<ArangoServer>().Instance.Access["connectionString"]))),
        };
        notebook.UseKestrel();
        await notebook.StartAsync();

        Assert.Equal("seed startup", await notebook.ListAsync());
        Assert.Equal("127.0.0.1", notebook.CreateClient().BaseAddress!.Host);
    }

    [Fact]
    public async Task A_reset_returns_to_a_captured_baseline()
    {
        await using var notebook = new Notebook();
        await notebook.StartAsync();
        await notebook.CreateClient().PostAsync("/notes/kept", null);
        await notebook.CaptureBaselineAsync();
        await notebook.CreateClient().PostAsync("/notes/lost", null);

        await notebook.ResetAsync();

        Assert.Equal("kept seed startup", await notebook.ListAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task All_applications_stop_before_the_servers(bool isAsynchronous)
    {
        var notebook = new Notebook();
        await notebook.StartAsync();
        var derived = notebook.WithWebHostBuilder(_ => { });
        var states = new ConcurrentQueue<InstanceState>();
        foreach (var factory in new[] { derived, derived.WithWebHostBuilder(_ => { }), notebook })
        {
            GetLifetime(factory).ApplicationStopping.Register(() => states.Enqueue(notebook.Instance!.State));
        }

        await (isAsynchronous ? notebook.DisposeAsync().AsTask() : Task.Run(notebook.Dispose));

        Assert.Equal([InstanceState.Running, InstanceState.Running, InstanceState.Running], states);
        Assert.NotEqual(InstanceState.Running, notebook.Instance!.State);
    }

    [Fact]
    public async Task A_failed_seed_leaves_nothing_running_and_fails_every_use()
    {
        var stopped = CancellationToken.None;
        await using var notebook = new Notebook
        {
            SeedAsync = self =>
            {
                stopped = GetLifetime(self).ApplicationStopped;
                throw new FormatException();
            },
        };

        await Assert.ThrowsAsync<FormatException>(() => notebook.StartAsync());

        Assert.True(stopped.IsCancellationRequested);
        Assert.NotEqual(InstanceState.Running, notebook.Instance!.State);
        Assert.Throws<FormatException>(() => notebook.Services);
        Assert.Throws<FormatException>(notebook.CreateClient);
    }

    [Fact]
    public async Task Asking_for_the_application_while_it_is_configured_fails_instead_of_hanging()
    {
        await using var notebook = new Notebook { Configure = (self, builder) => builder.ConfigureServices(_ => self.CreateClient()) };

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => notebook.StartAsync());

        Assert.Contains("is starting", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("postgres")]
    public async Task A_failed_startup_has_the_advice_of_the_kit()
    {
        await using var notebook = new Notebook(new PostgresSpec { Name = "Notes" })
        {
            Configure = (self, builder) => builder.UseSetting("Migrates", "false").ConfigureServices(_ =>
            {
                using var source = NpgsqlDataSource.Create(self.GetServer<PostgresServer>().ConnectionString);
                using var command = source.CreateCommand("CREATE EXTENSION file_fdw");
                command.ExecuteNonQuery();
            }),
        };

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => notebook.StartAsync());

        Assert.Contains("Superuser = true", failure.Message, StringComparison.Ordinal);
    }

    private static IHostApplicationLifetime GetLifetime(WebApplicationFactory<Notes> factory) =>
        factory.Services.GetRequiredService<IHostApplicationLifetime>();
}
