using System.Buffers;
using System.Globalization;
using System.Net;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.RequestFailures;

/// <summary>The responses with which a failure point can make any HTTP/1.1 server, stub or application fail.</summary>
/// <example><c>SetAsync(Requests.Http("POST", "/charges"), HttpErrors.Status(503).Times(2))</c></example>
public static class HttpErrors
{
    private static readonly SearchValues<char> _nameCharacters =
        SearchValues.Create("!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>Responds in place of the server, which does not get the request.</summary>
    /// <param name="status">The status, from 200 to 599.</param>
    /// <param name="body">The body. Default: none.</param>
    /// <param name="headers">
    /// Headers such as <c>Retry-After</c>. Without a <c>Content-Type</c>, a body that begins with <c>{</c> or <c>[</c> is declared as
    /// JSON, and any other as plain text. Default: none.
    /// </param>
    /// <exception cref="ArgumentException">A header is invalid, or describes the length of the body.</exception>
    public static Fail Status(int status, string body = "", IReadOnlyDictionary<string, string>? headers = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(status, 200);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(status, 599);
        ArgumentNullException.ThrowIfNull(body);
        var all = headers?.ToList() ?? [];
        foreach (var (name, value) in all)
        {
            var isName = name.Length > 0 && !name.AsSpan().ContainsAnyExcept(_nameCharacters);
            if (!isName || value is null || value.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            {
                throw new ArgumentException($"The header '{name}' needs a valid name, and a value of printable ASCII.", nameof(headers));
            }

            if (HttpBody.DescribesLength(name))
            {
                throw new ArgumentException($"Leave out the header '{name}'. The length follows from the body.", nameof(headers));
            }
        }

        if (body.Length > 0 && !all.Exists(header => header.Key.Equals("Content-Type", StringComparison.OrdinalIgnoreCase)))
        {
            var type = body.AsSpan().TrimStart() is ['{' or '[', ..] ? "application/json" : "text/plain";
            all.Add(new("Content-Type", $"{type}; charset=utf-8"));
        }

        return Fail.With(new StatusError(new HttpReply(status, all, body)));
    }

    /// <inheritdoc cref="Status(int, string, IReadOnlyDictionary{string, string})"/>
    public static Fail Status(HttpStatusCode status, string body = "", IReadOnlyDictionary<string, string>? headers = null) =>
        Status((int)status, body, headers);

    private sealed class StatusError(HttpReply reply) : ServerError(string.Create(CultureInfo.InvariantCulture, $"status {reply.Status}"))
    {
        public override string ServerKind => "HTTP servers";

        public override bool BelongsTo(IWireProtocol? protocol) => protocol is null or HttpWireProtocol;

        public override ErrorInjection Inject(ErrorSite site) => HttpInjection.Respond(site, reply);
    }
}
