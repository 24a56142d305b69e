using System.Net.Http.Json;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc.RazorPages;
using Microsoft.AspNetCore.Mvc.RazorPages.Infrastructure;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class EndpointNameTests
{
    private const string Schema = """{"data":{"__schema":{"mutationType":{"fields":[{"name":"pay"},{"name":"ship"}]}}}}""";

    [Fact]
    public async Task Endpoints_with_one_pattern_are_named_after_what_selects_them()
    {
        await using var application = await CapturingApplication.StartAsync(app =>
        {
            app.MapPost("/a", () => "shop").RequireHost("shop.test");
            app.MapPost("/a", () => "admin").RequireHost("admin.test");
            app.MapPost("/b", () => "fallback").WithOrder(1);
            app.MapPost("/b", () => "first");
            app.MapPost("/c", () => "alone").RequireHost("shop.test");
        });

        var request = await application.PostAsync("/a", host: "admin.test");

        Assert.Equal(["POST /a [shop.test]", "POST /a [admin.test]", "POST /b [#1]", "POST /b [#2]", "POST /c"], request.Routes);
        Assert.Equal("POST /a [admin.test]", request.Route);
        Assert.Equal("POST /b [#2]", (await application.PostAsync("/b")).Route);
    }

    [Theory]
    [InlineData("/Cart?handler=add", "POST /Cart/{handler?} [Add]")]
    [InlineData("/Cart/Add", "POST /Cart/{handler?} [Add]")]
    [InlineData("/Cart?handler=unknown", "POST /Cart/{handler?} [default handler]")]
    public async Task Each_handler_of_a_page_has_a_name(string path, string route)
    {
        HandlerMethodDescriptor[] handlers =
            [new() { HttpMethod = "Get" }, new() { HttpMethod = "Post" }, new() { HttpMethod = "Post", Name = "Add" }];
        await using var application = await CapturingApplication.StartAsync(app =>
            app.Map("/Cart/{handler?}", () => "page").WithMetadata(new CompiledPageActionDescriptor { HandlerMethods = handlers }));

        var request = await application.PostAsync(path);

        Assert.Equal(route, request.Route);
        Assert.Equal(["POST /Cart/{handler?} [default handler]", "POST /Cart/{handler?} [Add]"], request.Routes);
    }

    [Fact]
    public async Task A_mutation_is_named_after_its_root_fields()
    {
        Dictionary<string, string> variants = new()
        {
            ["mutation { pay(id: 1) { id } }"] = " [mutation pay]",
            ["# mutation { a }\nmutation Chosen($in: In = {a: 1}) { pay }"] = " [mutation pay]",
            ["mutation { b: ship(note: \"} x\") @skip(if: false) pay }"] = " [mutation pay ship]",
            ["query Other { mutation } mutation Chosen { ship } mutation Third { pay }"] = " [mutation ship]",
            ["mutation { ...Outer } fragment Outer on Mutation { pay ...Outer } fragment Other on Mutation { ship }"] = " [mutation pay]",
            ["{ mutation }"] = "",
            ["books about mutation"] = "",
        };
        await using var application = await StartGraphAsync(Schema);

        foreach (var (query, variant) in variants)
        {
            using var content = JsonContent.Create(new { query, operationName = query.Contains("Chosen") ? "Chosen" : null });
            Assert.Equal($"POST /graphql{variant}", (await application.PostAsync("/graphql", content)).Route);
        }
    }

    [Theory]
    [InlineData(Schema, "POST /graphql [mutation pay];POST /graphql [mutation ship]")]
    [InlineData("""{"errors":[{"message":"Introspection is not allowed."}]}""", null)]
    [InlineData("No JSON", null)]
    public async Task The_other_mutations_are_listed_if_the_endpoint_tells(string response, string? routes)
    {
        await using var application = await StartGraphAsync(response);
        using var content = new StringContent("mutation { pay }", Encoding.UTF8, "application/graphql");

        var listed = await (await application.PostAsync("/graphql", content)).ListMutationsAsync();

        Assert.Equal(routes?.Split(';'), listed);
    }

    private static Task<CapturingApplication> StartGraphAsync(string introspection) => CapturingApplication.StartAsync(app =>
        app.MapPost("/graphql", async (HttpRequest request) =>
        {
            using var reader = new StreamReader(request.Body);
            return (await reader.ReadToEndAsync()).Contains("__schema", StringComparison.Ordinal) ? introspection : "{}";
        }));
}
