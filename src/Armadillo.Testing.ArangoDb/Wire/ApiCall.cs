using System.Collections.Specialized;
using System.Web;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>The parts of an HTTP request to ArangoDB's API.</summary>
internal sealed class ApiCall
{
    public ApiCall(ProtocolRequest request, string? body)
    {
        var target = request.HttpTarget!;
        var (_, database, route) = ApiPath.Parse(target.Path);
        string[] segments = database is null ? route : ["_db", database, .. route];
        (Request, Body, Method) = (request, body, target.Method);
        Path = $"/{string.Join('/', segments)}{(segments.Length > 0 && target.Path.EndsWith('/') ? "/" : "")}";
        Route = route is ["_api", .. var below] ? Array.ConvertAll(below, Uri.UnescapeDataString) : [];
    }

    /// <summary>The request as HTTP alone describes it.</summary>
    public ProtocolRequest Request { get; }

    /// <summary>Null when it is too long, or was not read.</summary>
    public string? Body { get; }

    public string Method { get; }

    /// <summary>The path without the version of the API.</summary>
    public string Path { get; }

    /// <summary>The segments after <c>/_api</c>; none for another path.</summary>
    public string[] Route { get; }

    public string Name => $"{Method} {RequestNames.Generalize(Path)}";

    public string Text => $"{Method} {Path}";

    public NameValueCollection Options => field ??= HttpUtility.ParseQueryString(Request.HttpTarget!.Query);

    /// <summary>The stream transaction in which the client wants the request to run; null for none.</summary>
    public string? TransactionId => FindHeader("x-arango-trx-id") is { Length: > 0 } id ? id : null;

    /// <summary>Whether the server only queues the request, and responds with 202.</summary>
    public bool IsJob => FindHeader("x-arango-async") is "true" or "store";

    /// <summary>Returns whether an option in the query string is on; null when it is missing.</summary>
    public bool? IsOn(string option) =>
        Options[option] is { } value ? value.ToUpperInvariant() is "TRUE" or "YES" or "ON" or "Y" or "1" : null;

    public string? FindHeader(string name) =>
        Request.Headers.FirstOrDefault(header => header.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value;
}
