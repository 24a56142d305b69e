using System.Reflection;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Mvc.RazorPages;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.RequestCapture;

/// <summary>
/// Names the handlers of an application by their method and pattern. Where several have both in common, a variant in brackets tells them
/// apart, as in <c>POST /orders [v2]</c>.
/// </summary>
/// <param name="services">The services of the application.</param>
/// <remarks>
/// Handlers that share a URL pattern get separate verdicts. The report names them by API version, host, Razor Pages handler or GraphQL
/// mutation, as in <c>POST /orders [v2]</c>. For GraphQL, all mutations below one root field count as one route, and so do all persisted
/// operations together.
/// </remarks>
internal sealed class EndpointNames(IServiceProvider services)
{
    private const string AnyMethod = "*";
    private const string DefaultHandler = "default handler";

    private static readonly string[] _safeMethods = [HttpMethods.Get, HttpMethods.Head, HttpMethods.Options];

    /// <summary>The endpoints by their names without a variant. They are complete only when the first request arrives.</summary>
    private readonly Lazy<ILookup<string, RouteEndpoint>> _endpoints = new(() => ListEndpoints(services));

    /// <summary>Returns the handlers whose methods may write.</summary>
    public IEnumerable<string> List()
    {
        foreach (var endpoint in _endpoints.Value.SelectMany(group => group).Distinct())
        {
            if (endpoint.Metadata.GetMetadata<CompiledPageActionDescriptor>() is { } page)
            {
                foreach (var handler in page.HandlerMethods.Where(handler => !IsSafe(handler.HttpMethod)))
                {
                    yield return NamePage(handler.HttpMethod.ToUpperInvariant(), endpoint, page, handler.Name);
                }

                continue;
            }

            foreach (var method in ListMethods(endpoint).Where(method => !IsSafe(method)))
            {
                yield return Name(method, endpoint);
            }
        }
    }

    /// <summary>Returns the name of the handler of a request that has ended; null when no endpoint has handled it.</summary>
    public string? Find(HttpContext context, string method)
    {
        // The handler of an exception or a status code has replaced the endpoint of the request.
        var found = context.Features.Get<IExceptionHandlerFeature>()?.Endpoint
            ?? context.Features.Get<IStatusCodeReExecuteFeature>()?.Endpoint ?? context.GetEndpoint();
        if (found is not RouteEndpoint endpoint)
        {
            return null;
        }

        if (endpoint.Metadata.GetMetadata<CompiledPageActionDescriptor>() is not { } page)
        {
            return Name(method, endpoint);
        }

        var handler = context.Request.RouteValues["handler"] as string ?? context.Request.Query["handler"].FirstOrDefault();
        return NamePage(method, endpoint, page, handler);
    }

    private static bool IsSafe(string method) => _safeMethods.Contains(method, StringComparer.OrdinalIgnoreCase);

    private static IEnumerable<string> ListMethods(RouteEndpoint endpoint) =>
        (endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? []).DefaultIfEmpty(AnyMethod);

    private static ILookup<string, RouteEndpoint> ListEndpoints(IServiceProvider services)
    {
        var endpoints = services.GetService<EndpointDataSource>()?.Endpoints.OfType<RouteEndpoint>() ?? [];
        return endpoints.Where(endpoint => endpoint.Metadata.GetMetadata<ISuppressMatchingMetadata>() is not { SuppressMatching: true })
            .SelectMany(ListMethods, (endpoint, method) => KeyValuePair.Create(NamePattern(method, endpoint), endpoint))
            .ToLookup(entry => entry.Key, entry => entry.Value);
    }

    /// <summary>One pattern of MVC's conventional routing serves many actions, which differ in their required values.</summary>
    private static string NamePattern(string method, RouteEndpoint endpoint)
    {
        var pattern = endpoint.RoutePattern;
        var name = $"{method} /{pattern.RawText?.TrimStart('/')}";
        var values = pattern.RequiredValues.Where(value => value.Value is string && pattern.GetParameter(value.Key) is not null).ToList();
        return values.Count == 0 ? name : $"{name} ({string.Join('.', values.Select(value => value.Value))})";
    }

    /// <summary>A page falls back to its handler without a name.</summary>
    private static string NamePage(string method, RouteEndpoint endpoint, CompiledPageActionDescriptor page, string? requested)
    {
        var names = page.HandlerMethods.Where(handler => handler.HttpMethod.Equals(method, StringComparison.OrdinalIgnoreCase))
            .Select(handler => handler.Name).ToList();
        if (names.TrueForAll(name => name is null))
        {
            return NamePattern(method, endpoint);
        }

        var handler = names.Find(name => string.Equals(name, requested, StringComparison.OrdinalIgnoreCase));
        return $"{NamePattern(method, endpoint)} [{handler ?? DefaultHandler}]";
    }

    /// <summary>Returns what routing may select an endpoint by, besides its pattern.</summary>
    private static string[] ListSelectors(RouteEndpoint endpoint) =>
    [
        string.Join(' ', ListVersions(endpoint)),
        string.Join(' ', endpoint.Metadata.GetMetadata<IHostMetadata>()?.Hosts ?? []),
        string.Join(' ', endpoint.Metadata.GetMetadata<IAcceptsMetadata>()?.ContentTypes ?? []),
    ];

    /// <summary>Reads the metadata of Asp.Versioning, which the application may have in any version.</summary>
    private static IEnumerable<string> ListVersions(RouteEndpoint endpoint)
    {
        var metadata = endpoint.Metadata.LastOrDefault(item => item.GetType().Name == "ApiVersionMetadata");
        if (metadata?.GetType().GetMethod("Map") is not { } map || map.GetParameters() is not [{ ParameterType.IsEnum: true } mapping]
            || !Enum.TryParse(mapping.ParameterType, "Explicit, Implicit", out var both))
        {
            return [];
        }

        var model = map.Invoke(metadata, [both]);
        var versions = model?.GetType().GetProperty("DeclaredApiVersions")?.GetValue(model) as IEnumerable<object>;
        return versions?.Select(version => $"v{version}") ?? [];
    }

    /// <summary>Routing builds endpoint objects of its own, so an endpoint is recognized by what it contains.</summary>
    private static bool AreSame(RouteEndpoint one, RouteEndpoint other) => one.DisplayName == other.DisplayName && one.Order == other.Order
        && one.Metadata.GetMetadata<MethodInfo>() == other.Metadata.GetMetadata<MethodInfo>()
        && ListSelectors(one).SequenceEqual(ListSelectors(other));

    private static string DescribeDifference(RouteEndpoint endpoint, List<RouteEndpoint> namesakes)
    {
        var selectors = namesakes.ConvertAll(ListSelectors);
        var telling = ListSelectors(endpoint).Where((value, index) => value.Length > 0 && selectors.Exists(other => other[index] != value));
        return string.Join(' ', telling).Replace('[', '(').Replace(']', ')');
    }

    private string Name(string method, RouteEndpoint endpoint)
    {
        var name = NamePattern(method, endpoint);
        var declared = ListMethods(endpoint).Contains(AnyMethod) ? NamePattern(AnyMethod, endpoint) : name;
        var namesakes = _endpoints.Value[declared].ToList();
        if (namesakes.Count < 2)
        {
            return name;
        }

        var variant = DescribeDifference(endpoint, namesakes);
        if (variant.Length == 0 || namesakes.Count(other => DescribeDifference(other, namesakes) == variant) > 1)
        {
            variant = $"{variant} #{namesakes.FindIndex(other => AreSame(other, endpoint)) + 1}".TrimStart();
        }

        return $"{name} [{variant}]";
    }
}
