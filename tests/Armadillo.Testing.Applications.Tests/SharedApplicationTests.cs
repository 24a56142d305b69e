using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RabbitMQ.Client;
using static Armadillo.Testing.Applications.Tests.RabbitMqApplicationTests;

namespace Armadillo.Testing.Applications.Tests;

[Collection(nameof(SharedBroker))]
public sealed class SharedApplicationTests(SharedBroker shared)
{
    [Fact]
    public async Task An_application_that_a_test_starts_and_stores_in_a_field_keeps_what_it_declares_at_first_use()
    {
        await using var tests = new TestSeries<ShopDatabase>(() => new ShopDatabase(new RabbitMqSpec { ExistingServer = shared.Address })
        {
            BaselineApplication = broker => UseAsync(broker.ConnectionString, channel => channel.ExchangeDeclareAsync("a", "fanout", true)),
        });
        var broker = tests.Fixture;

        await tests.RunAsync(async () =>
        {
            var builder = Host.CreateEmptyApplicationBuilder(settings: null);
            builder.Configuration["Broker"] = broker.ConnectionString;
            broker.Shared = builder.Build();
            await UseAsync(broker.ConnectionString, channel => channel.ExchangeDeclareAsync("b", "fanout", durable: true));
        });

        await tests.RunAsync(async () => Assert.Null(await Record.ExceptionAsync(() => UseAsync(broker.ConnectionString, async channel =>
        {
            await channel.ExchangeDeclarePassiveAsync("a");
            await channel.ExchangeDeclarePassiveAsync("b");
        }))));
        broker.Shared!.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        broker.Shared.Dispose();
    }
}
