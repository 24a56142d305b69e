using System.Net;
using Armadillo.Testing.NotesProgram;
using Armadillo.Testing.Tests;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.AspNetCore.Tests;

public sealed class EndedApplicationTests
{
    [Fact]
    public async Task An_application_that_ends_on_existing_data_gets_new_servers()
    {
        await using var classes = new PooledClasses();
        await classes.EndAsync(await classes.BeginAsync<NeedsEmptyServer>());

        var second = await classes.BeginAsync<NeedsEmptyServer>();

        Assert.Equal(HttpStatusCode.NotFound, (await second.CreateClient().GetAsync("/")).StatusCode);
    }

    [Theory]
    [InlineData("throws", "has crashed: its Worker has failed with FormatException: bad template")]
    [InlineData("stops", "has crashed: one of its workers has stopped the host")]
    [InlineData("is allowed", null)]
    [InlineData("is stopped", null)]
    public async Task A_worker_that_stops_the_host_fails_its_test_and_the_later_ones(string worker, string? cause)
    {
        var job = new TaskCompletionSource<Action>(TaskCreationOptions.RunContinuationsAsynchronously);
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var tests = new TestSeries<Scripted>(() => new Scripted().With(builder =>
        {
            builder.Services.AddHostedService(_ => new Worker(job.Task));
            var app = builder.Build();
            app.Lifetime.ApplicationStopped.Register(ended.SetResult);
            return app.RunAsync();
        }));

        var (_, problems) = await tests.TryRunAsync(StopAsync, [tests.Fixture]);
        var (_, later) = await tests.TryRunAsync(() => Task.CompletedTask, [tests.Fixture]);

        Assert.Equal(problems, later);
        Assert.Matches(cause ?? "^$", string.Concat(problems.Select(problem => problem.Message)));

        async Task StopAsync()
        {
            using var allowed = worker == "is allowed" ? tests.Fixture.AllowApplicationStop() : null;
            var lifetime = tests.Fixture.Services.GetRequiredService<IHostApplicationLifetime>();
            if (worker == "is stopped")
            {
                lifetime.StopApplication();
            }
            else
            {
                job.SetResult(worker == "stops" ? lifetime.StopApplication : () => throw new FormatException("bad template"));
            }

            await ended.Task;
        }
    }

    [Fact]
    public async Task A_worker_that_resets_restart_fails_only_the_test_in_which_it_throws()
    {
        var job = new TaskCompletionSource<Action>(TaskCreationOptions.RunContinuationsAsynchronously);
        var shop = new Scripted();
        await using var tests = new TestSeries<Scripted>(() => shop.With(builder =>
        {
            builder.Services.AddHostedService(_ => new Worker(job.Task)).RestartHostedServices(shop);
            return builder.Build().RunAsync();
        }));

        var (_, problems) = await tests.TryRunAsync(FailAsync, [tests.Fixture]);
        await tests.RunAsync(() => { });

        Assert.Contains("its Worker has failed with FormatException", Assert.Single(problems).Message, StringComparison.Ordinal);

        async Task FailAsync()
        {
            Interlocked.Exchange(ref job, new()).SetResult(() => throw new FormatException());
            await shop.WaitUntilIdleAsync();
        }
    }

    private sealed class Worker(Task<Action> job) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken) => (await job.WaitAsync(stoppingToken))();
    }

    private sealed class NeedsEmptyServer : Scripted
    {
        private static readonly string _script = ScriptedProgram.Add(async builder =>
        {
            var app = builder.Build();
            var notes = new Notes(app.Configuration.GetConnectionString("Notes")!);
            if (await Record.ExceptionAsync(notes.ListAsync) is not null)
            {
                await notes.MigrateAsync(seedsOnce: true);
                await app.RunAsync();
            }
        });

        public NeedsEmptyServer() => Settings["Script"] = _script;
    }
}
