using Armadillo.Testing.NotesProgram;
using Armadillo.Testing.TestBeds;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.AspNetCore.Tests;

public sealed class RestartWaitTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_setting_skips_the_waits_after_a_silent_control(bool isSet)
    {
        await using var shop = new Restarted(isSet).With(builder => builder.Build().RunAsync());
        await shop.StartAsync();

        Assert.Equal(isSet, await IsSecondWaitSkippedAsync(shop, duringControlAsync: () => Task.CompletedTask));
    }

    [Fact]
    public async Task An_application_with_a_hosted_service_is_always_waited_for()
    {
        await using var shop = new Restarted(isSet: true).With(builder =>
        {
            builder.Services.AddHostedService<Finished>();
            return builder.Build().RunAsync();
        });
        await shop.StartAsync();

        Assert.False(await IsSecondWaitSkippedAsync(shop, duringControlAsync: () => Task.CompletedTask));
    }

    [Fact]
    public async Task An_application_that_has_run_any_code_during_the_control_is_always_waited_for()
    {
        ExecutionContext? ofApplication = null;
        await using var shop = new Restarted(isSet: true).With(builder =>
        {
            var app = builder.Build();
            ofApplication = ExecutionContext.Capture();
            return app.RunAsync();
        });
        await shop.StartAsync();

        Assert.False(await IsSecondWaitSkippedAsync(shop, () => Task.Run(() => ExecutionContext.Run(ofApplication!, _ => { }, null))));
    }

    [Fact]
    public async Task A_read_during_the_control_keeps_the_later_waits()
    {
        await using var shop = new Restarted(isSet: true).With(builder => builder.Build().RunAsync());
        await shop.StartAsync();
        var notes = new Notes(shop.Topology["Notes"].Access["connectionString"]);
        await notes.MigrateAsync(seedsOnce: true);

        Assert.False(await IsSecondWaitSkippedAsync(shop, notes.ListAsync));
    }

    private static async Task<bool> IsSecondWaitSkippedAsync(Scripted shop, Func<Task> duringControlAsync)
    {
        var testBed = ((ITopologyFixture)shop.Servers).TestBed!;
        var wait = new RestartWait();

        // The control must outlast the activity, which a busy machine can delay.
        for (var isCovered = false; !isCovered;)
        {
            wait = new RestartWait();
            var control = wait.RunAsync(testBed, CancellationToken.None);
            await duringControlAsync();
            isCovered = !control.IsCompleted;
            await control;
        }

        // A wait that runs notices the cancellation.
        return await Record.ExceptionAsync(() => wait.RunAsync(testBed, new CancellationToken(canceled: true))) is null;
    }

    private sealed class Restarted(bool isSet) : Scripted
    {
        protected override void ConfigureFixtureServices(IServiceCollection services)
        {
            base.ConfigureFixtureServices(services);
            services.Configure<TestOptions>(options => options.SkipQuietPeriodOnRestart = isSet);
        }
    }

    private sealed class Finished : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
