using System.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Identity.UI.Services;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

/// <summary>Each endpoint has an interface of its own, because a cast in any endpoint of the assembly costs a fake its proxy.</summary>
public sealed class EndpointCastTests
{
    internal interface ICast : IEmailSender;

    internal interface ICastAfterAwait : IEmailSender;

    internal interface ITested : IEmailSender;

    internal interface ICastInHelper : IEmailSender;

    internal interface ICastByLibrary : IEmailSender;

    internal interface IMappedByHelper : IEmailSender;

    internal interface IInParameters : IEmailSender;

    internal interface IInList : IEmailSender;

    internal interface IAskedForType : IEmailSender;

    internal interface IReturned : IEmailSender;

    internal interface IOfHub : IEmailSender;

    internal interface ICalled : IEmailSender;

    internal interface IRecorder;

    [Theory]
    [InlineData("/cast", typeof(ICast))]
    [InlineData("/await", typeof(ICastAfterAwait))]
    [InlineData("/is", typeof(ITested))]
    [InlineData("/method", typeof(ICastInHelper))]
    [InlineData("/library", typeof(ICastByLibrary))]
    [InlineData("/helper", typeof(IMappedByHelper))]
    [InlineData("/parameters", typeof(IInParameters))]
    [InlineData("/list", typeof(IInList))]
    [InlineData("/type", typeof(IAskedForType))]
    public async Task An_endpoint_of_the_tests_that_casts_its_fake_gets_the_fake_itself_and_that_is_named(string path, Type service)
    {
        await using var app = await StartAsync(service);
        using var log = new FakeCallLog(app.Services.GetServices<ApplicationFakes>());

        Assert.Equal("fake", await app.GetTestClient().GetStringAsync(path));
        Assert.Empty(log.Read());
        Assert.Equal($"the calls to {service.Name}, because an endpoint of the tests may cast it", Assert.Single(log.Gaps).Text);
    }

    [Fact]
    public async Task An_endpoint_of_the_tests_that_only_calls_its_fake_gets_a_proxy()
    {
        await using var app = await StartAsync(typeof(ICalled));
        using var log = new FakeCallLog(app.Services.GetServices<ApplicationFakes>());

        Assert.Equal("proxy", await app.GetTestClient().GetStringAsync("/call"));
    }

    [Fact]
    public void An_endpoint_that_returns_its_fake_needs_the_fake_itself() =>
        Assert.True(new TestCode().IsCastByEndpoint(typeof(IReturned), DispatchProxy.Create<IReturned, Fake>()));

    [Fact]
    public void A_hub_of_the_tests_may_cast_what_it_gets() => Assert.Contains(typeof(IOfHub), new TestCode().ListParametersOfPipeline());

    private static async Task<WebApplication> StartAsync(Type service)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        builder.Services.AddSingleton(service, DispatchProxy.Create(service, typeof(Fake)));
        FakeRegistrations.Wrap(builder.Services, new TestCode());
        var app = builder.Build();
        app.MapGet("/cast", ([FromServices] ICast sender) => ((Fake)sender).Name);
        app.MapGet("/await", async ([FromServices] ICastAfterAwait sender) =>
        {
            await Task.Yield();
            return ((Fake)sender).Name;
        });
        app.MapGet("/is", ([FromServices] ITested sender) => sender is IRecorder ? "fake" : "proxy");
        app.MapGet("/method", GetName);
        app.MapGet("/library", ([FromServices] ICastByLibrary sender) => Assert.IsAssignableFrom<Fake>(sender).Name);
        MapByHelper(app);
        app.MapGet("/parameters", ([AsParameters] Arguments arguments) => (arguments.Sender as Fake)?.Name);
        app.MapGet("/list", ([FromServices] IEnumerable<IInList> senders) => senders.OfType<Fake>().Single().Name);
        app.MapGet("/type", ([FromServices] IAskedForType sender) => sender.GetType().BaseType!.Name == nameof(Fake) ? "fake" : "proxy");
        app.MapGet("/returned", ([FromServices] IReturned sender) => sender);
        app.MapGet("/call", ([FromServices] ICalled sender, HttpContext context) =>
        {
            context.RequestServices.GetRequiredService<ICalled>();
            return sender is FakeProxy ? "proxy" : "fake";
        });
        await app.StartAsync();
        return app;
    }

    private static void MapByHelper(WebApplication app)
    {
        Map("/helper", ([FromServices] IMappedByHelper sender) => ((Fake)sender).Name);

        void Map(string path, Delegate handler) => app.MapGet(path, handler);
    }

    private static string GetName([FromServices] ICastInHelper sender) => AsFake(sender).Name;

    private static Fake AsFake(object sender) => (Fake)sender;

    internal sealed class MailHub(IOfHub sender) : Hub
    {
        public string GetName() => ((Fake)sender).Name;
    }

    internal sealed record Arguments([FromServices] IInParameters Sender);

    public class Fake : DispatchProxy, IRecorder
    {
        public string Name { get; } = "fake";

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Task.CompletedTask;
    }
}
