using System.Collections.Concurrent;
using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features.Authentication;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

/// <summary>Compares what a copy gets with what Kestrel has made of the original.</summary>
public sealed class RequestCopyTests
{
    private static readonly Dictionary<string, RequestDelegate> _handlers = new()
    {
        ["throws at once"] = _ => throw new InvalidOperationException(),
        ["refuses its body"] = _ => throw new BadHttpRequestException("Too large.", StatusCodes.Status413PayloadTooLarge),
        ["throws after its body"] = async context =>
        {
            await Results.Text("ok", statusCode: 201).ExecuteAsync(context);
            throw new InvalidOperationException();
        },
        ["sets a status after its body"] = async context =>
        {
            await Results.Text("ok", statusCode: 201).ExecuteAsync(context);
            context.Response.StatusCode = 409;
        },
        ["throws after a status without a body"] = context =>
        {
            context.Response.StatusCode = 204;
            throw new InvalidOperationException();
        },
        ["sets its status in OnStarting"] = context =>
        {
            context.Response.OnStarting(() =>
            {
                context.Response.StatusCode = 202;
                return Task.CompletedTask;
            });
            return context.Response.WriteAsync("ok");
        },
        ["throws in OnStarting"] = context =>
        {
            context.Response.OnStarting(() => throw new InvalidOperationException());
            return Task.CompletedTask;
        },
        ["throws in OnCompleted"] = context =>
        {
            context.Response.OnCompleted(() => throw new InvalidOperationException());
            return Task.CompletedTask;
        },
    };

    public static TheoryData<string> Handlers => [.. _handlers.Keys];

    [Theory]
    [MemberData(nameof(Handlers))]
    public async Task A_copy_gets_the_status_that_Kestrel_sends(string handler)
    {
        await using var application = await CapturingApplication.StartAsync(app => app.MapPost("/", _handlers[handler]));

        var original = await application.PostAsync("/");
        using var copy = await original.SendAsync(false);

        Assert.Equal((original.ClientStatus, original.ClientStatus), (original.Status, (int)copy.StatusCode));
    }

    [Theory]
    [InlineData("", "handler starting")]
    [InlineData("body", "starting handler")]
    public async Task OnStarting_runs_before_the_first_byte_and_within_the_recording(string body, string order)
    {
        var steps = new ConcurrentQueue<string>();
        await using var application = await CapturingApplication.StartAsync(app => app.MapPost("/", async context =>
        {
            context.Response.OnStarting(() => Task.Run(() => steps.Enqueue("starting")));
            await (body.Length > 0 ? context.Response.WriteAsync(body) : Task.CompletedTask);
            steps.Enqueue("handler");
        }));

        using var copy = await (await application.PostAsync("/")).SendAsync(false);

        Assert.Equal($"{order} {order}", string.Join(' ', steps));
    }

    [Theory]
    [InlineData(false, "bob")]
    [InlineData(true, "ann")]
    public async Task A_copy_can_keep_the_user_of_its_original(bool keepsUser, string expected)
    {
        var name = "ann";
        await using var application = await CapturingApplication.StartAsync(app => app.MapPost("/", context =>
        {
            var user = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, name)], "Test"));
            context.User = user;
            context.Features.Set<IHttpAuthenticationFeature>(new HttpAuthenticationFeature { User = user });
            return context.Response.WriteAsync(context.User.Identity!.Name!);
        }));

        var original = await application.PostAsync("/");
        name = "bob";
        using var copy = await original.SendAsync(keepsUser);

        Assert.EndsWith("=ann", original.User, StringComparison.Ordinal);
        Assert.Equal(expected, await copy.Content.ReadAsStringAsync());
    }
}
