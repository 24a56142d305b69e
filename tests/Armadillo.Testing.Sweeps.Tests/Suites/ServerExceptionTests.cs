using System.Reflection;
using Armadillo.Testing.Secrets;
using Armadillo.Testing.Sweeps.Verdicts;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ApplicationParts;
using Microsoft.AspNetCore.Mvc.Controllers;
using Microsoft.AspNetCore.Mvc.Filters;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class ServerExceptionTests
{
    private const string Shown = @"the 500 of A:\n  InvalidOperationException: No seat for Password=\*\*\*\n"
        + @"  at ServerExceptionTests\.cs:\d+\n  caused by IOException: The disk is full\.$";

    [Theory]
    [InlineData("nothing", "/fail")]
    [InlineData("handler", "/fail")]
    [InlineData("page", "/fail")]
    [InlineData("nothing", "/filtered")]
    public async Task A_server_error_shows_its_exception_whatever_has_made_the_response(string middleware, string path)
    {
        await using var application = await CapturingApplication.StartAsync(
            app =>
            {
                if (middleware == "handler")
                {
                    app.UseExceptionHandler(errors => errors.Run(context => context.Response.WriteAsync("Sorry.")));
                }
                else if (middleware == "page")
                {
                    app.UseDeveloperExceptionPage();
                }

                app.MapPost("/fail", FailAsync);
                app.MapControllers();
            },
            services => services.AddControllers().ConfigureApplicationPartManager(parts =>
            {
                parts.ApplicationParts.Clear();
                parts.FeatureProviders.Add(new OneController());
            }));

        Assert.Matches($"^The exception behind {Shown}", await DescribeAsync(await application.PostAsync(path)));
    }

    [Fact]
    public async Task An_exception_that_the_handler_has_caught_is_not_called_the_cause()
    {
        await using var application = await CapturingApplication.StartAsync(app => app.MapPost("/catch", async () =>
        {
            try
            {
                await FailAsync();
                return Results.Ok();
            }
            catch (InvalidOperationException)
            {
                return Results.StatusCode(500);
            }
        }));

        Assert.Matches($"^The last exception that was caught before {Shown}", await DescribeAsync(await application.PostAsync("/catch")));
    }

    [Fact]
    public async Task A_copy_never_gets_the_exception_of_its_rival()
    {
        var (entered, released) = (new TaskCompletionSource(), new TaskCompletionSource());
        var isCopy = false;
        await using var application = await CapturingApplication.StartAsync(app =>
        {
            app.MapPost("/fail", FailAsync);
            app.MapPost("/wait", async () =>
            {
                if (isCopy)
                {
                    entered.SetResult();
                    await released.Task;
                }

                return Results.StatusCode(500);
            });
        });
        var (waiting, failing) = (await application.PostAsync("/wait"), await application.PostAsync("/fail"));
        isCopy = true;

        var described = DescribeAsync(waiting);
        await entered.Task;
        Assert.NotEmpty(await DescribeAsync(failing));
        released.SetResult();

        Assert.Empty(await described);
    }

    private static async Task FailAsync()
    {
        await Task.Yield();
        throw new InvalidOperationException("No seat for\nPassword=hunter2", new IOException("The disk is full."));
    }

    private static async Task<string> DescribeAsync(Capture capture)
    {
        using var response = await capture.SendAsync(false);
        var exception = ServerException.Find(new ActionOutcome(response, Exception: null), "A", new SecretMask("/topology"));
        return string.Join('\n', exception?.Lines ?? []);
    }

    private sealed class OneController : IApplicationFeatureProvider<ControllerFeature>
    {
        public void PopulateFeature(IEnumerable<ApplicationPart> parts, ControllerFeature feature) =>
            feature.Controllers.Add(typeof(FilteredController).GetTypeInfo());
    }

    private sealed class FilteredController : ControllerBase
    {
        [HttpPost("/filtered")]
        [ToStatus]
        public async Task<IActionResult> PostAsync()
        {
            await FailAsync();
            return Ok();
        }
    }

    private sealed class ToStatusAttribute : ExceptionFilterAttribute
    {
        public override void OnException(ExceptionContext context) => context.Result = new StatusCodeResult(500);
    }
}
