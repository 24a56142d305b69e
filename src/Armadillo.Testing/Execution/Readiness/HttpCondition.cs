using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing;

/// <summary>The expected response to an HTTP request. Every property that is set must match.</summary>
public sealed record HttpConditionOptions
{
    /// <summary>The name of the port that gets the request, as in <c>{port:NAME}</c>. Default: the first port of the instance.</summary>
    public string? Port { get; init; }

    /// <summary>The expected status. Default: 200. <see langword="null"/> accepts any.</summary>
    public HttpStatusCode? Status { get; init; } = HttpStatusCode.OK;

    /// <summary>A header that the response must contain. If <see cref="HeaderValue"/> is set, the header must have that value.</summary>
    public string? Header { get; init; }

    /// <summary>The expected value of <see cref="Header"/>.</summary>
    public string? HeaderValue { get; init; }

    /// <summary>A predicate that the response body must satisfy.</summary>
    public Func<string, bool>? Body { get; init; }

    /// <summary>
    /// A text that the body must contain, for example <c>etcd_server_is_leader 1</c>. A timeout shows the line that comes closest to it.
    /// </summary>
    public string? BodyContains { get; init; }

    /// <summary>Credentials to send. Never printed.</summary>
    public AuthenticationHeaderValue? Authorization { get; init; }
}

internal sealed class HttpCondition(string path, HttpConditionOptions options) : Condition
{
    private const int MaxExcerptLength = 120;

    public override string Description
    {
        get
        {
            var expectation = options.Status is { } status ? string.Create(CultureInfo.InvariantCulture, $"answers {(int)status}") : "answers";
            if (options.Header is { } header)
            {
                expectation += options.HeaderValue is { } value ? $" with {header}: {value}" : $" with a header {header}";
            }

            if (options.BodyContains is { } text)
            {
                expectation += $" with \"{text}\" in the body";
            }

            var port = options.Port is null ? "" : $" on port '{options.Port}'";
            return $"HTTP GET {path}{port} {expectation}{(options.Body is null ? "" : " with the expected body")}";
        }
    }

    internal override bool UsesHttp => options.Port is null;

    internal override Condition HealthPart => this;

    internal override ConditionProbe CreateProbe(ConditionContext context) => new SimpleProbe(token => CheckAsync(context, token));

    private async ValueTask<(bool IsMet, string Detail)> CheckAsync(ConditionContext context, CancellationToken cancellationToken)
    {
        var endpoint = context.Target.Endpoint ?? throw new InvalidOperationException($"{context.Target.Name} has no port to ask.");
        if (options.Port is { } port)
        {
            endpoint = new UriBuilder(endpoint) { Port = context.Target.GetPort(port) }.Uri;
        }

        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri($"{(endpoint.Scheme == Uri.UriSchemeHttps ? "https" : "http")}://{endpoint.Authority}{path}"));
        request.Headers.Authorization = options.Authorization;
        using var response = await context.Http.SendAsync(request, cancellationToken).ConfigureAwait(false);
        var body = await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
        var problem = FindProblem(response, body, context.Target);
        var statusText = string.Create(CultureInfo.InvariantCulture, $"status {(int)response.StatusCode}");
        return (problem is null, statusText + problem);
    }

    /// <summary>Hides secrets before the body is shortened, which could leave half of one.</summary>
    private static string DescribeBody(string body, IInstanceInfo target) =>
        $", body {SimpleProbe.Excerpt(target.Log.HideSecrets(body), MaxExcerptLength)}";

    private string? FindProblem(HttpResponseMessage response, string body, IInstanceInfo target)
    {
        if (options.Status is { } status && response.StatusCode != status)
        {
            return body.Length == 0 ? "" : DescribeBody(body, target);
        }

        if (options.Header is { } header)
        {
            var sentValues = GetSentValues(response.Headers, header).Concat(GetSentValues(response.Content.Headers, header)).ToList();
            if (sentValues.Count == 0)
            {
                return $", no header {header}";
            }

            if (options.HeaderValue is { } expectedValue && !sentValues.Concat(GetParts(response, header)).Contains(expectedValue, StringComparer.Ordinal))
            {
                return $", header {header} is {string.Join(", ", sentValues)}";
            }
        }

        if (options.BodyContains is { } text && !body.Contains(text, StringComparison.Ordinal))
        {
            return DescribeBody(FindClosestLine(target.Log.HideSecrets(body), text) ?? body, target);
        }

        return options.Body is { } test && !test(body) ? DescribeBody(body, target) : null;
    }

    /// <summary>Returns the line with the longest beginning of the text, at least half of it: a page of metrics has thousands.</summary>
    private static string? FindClosestLine(string body, string text)
    {
        var beginning = Enumerable.Range(0, (text.Length / 2) + 1).Select(missing => text[..^missing])
            .FirstOrDefault(candidate => body.Contains(candidate, StringComparison.Ordinal));
        return beginning is null
            ? null
            : body.Split('\n').Where(line => line.Contains(beginning, StringComparison.Ordinal)).MinBy(line => line.Length);
    }

    private static IEnumerable<string> GetSentValues(HttpHeaders headers, string name) => headers.NonValidated.TryGetValues(name, out var values) ? [.. values] : [];

    /// <summary>Returns the parts of headers that are lists, such as <c>Allow: GET, PUT</c>.</summary>
    private static IEnumerable<string> GetParts(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues(name, out var parts) || response.Content.Headers.TryGetValues(name, out parts) ? parts : [];
}
