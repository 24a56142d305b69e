using System.Buffers;
using System.Globalization;
using System.Text;

namespace Armadillo.Testing.Protocols.Injection;

/// <summary>Injects errors into HTTP/1.1.</summary>
public static class HttpInjection
{
    /// <summary>Responds in place of the server, which does not get the request.</summary>
    /// <param name="site">The request.</param>
    /// <param name="reply">The response.</param>
    public static ErrorInjection Respond(ErrorSite site, HttpReply reply)
    {
        ArgumentNullException.ThrowIfNull(site);
        ArgumentNullException.ThrowIfNull(reply);
        var request = Parse(site);

        // A client that has announced its body may or may not send it after a final response.
        var endsConnection = site.Request.ExpectsInterimResponse || request.StartLine.EndsWith("HTTP/1.0", StringComparison.Ordinal)
            || AsksToClose(request.Headers) || AsksToClose(reply.Headers);
        var bytes = reply.ToBytes(isForHead: site.Request.HttpTarget!.Method == "HEAD", endsConnection);
        return new OwnResponse(bytes) { EndsConnection = endsConnection };
    }

    /// <summary>Sends the request with another method or body, and rewrites the server's response.</summary>
    /// <param name="site">The request. Its address and headers stay, but the response is not compressed.</param>
    /// <param name="method">The method.</param>
    /// <param name="body">The body.</param>
    /// <param name="rewrite">Returns the response with the error; <see langword="null"/> if the server has failed by itself.</param>
    /// <exception cref="NotSupportedException">The client has not sent its body yet.</exception>
    public static ErrorInjection Substitute(ErrorSite site, string method, string body, Func<HttpReply, HttpReply?> rewrite)
    {
        ArgumentNullException.ThrowIfNull(site);
        ThrowIfBodyIsMissing(site);
        var request = Parse(site);
        var content = Encoding.UTF8.GetBytes(body);
        var head = new StringBuilder(method).Append(request.StartLine.AsSpan(request.StartLine.IndexOf(' ', StringComparison.Ordinal)));
        foreach (var (name, value) in request.Headers)
        {
            if (!HttpBody.DescribesLength(name) && !name.Equals("Accept-Encoding", StringComparison.OrdinalIgnoreCase))
            {
                head.Append("\r\n").Append(name).Append(": ").Append(value);
            }
        }

        head.Append(CultureInfo.InvariantCulture, $"\r\nContent-Length: {content.Length}\r\n\r\n");
        return new RewrittenResponse([.. Encoding.Latin1.GetBytes(head.ToString()), .. content], rewrite);
    }

    /// <summary>Returns the whole body of a request, as UTF-8.</summary>
    /// <param name="site">The request.</param>
    /// <exception cref="NotSupportedException">The client has not sent its body yet.</exception>
    public static string ReadBody(ErrorSite site)
    {
        ArgumentNullException.ThrowIfNull(site);
        ThrowIfBodyIsMissing(site);
        return Parse(site).Body;
    }

    internal static bool AsksToClose(IEnumerable<KeyValuePair<string, string>> headers) => headers.Any(header =>
        header.Key.Equals("Connection", StringComparison.OrdinalIgnoreCase)
        && header.Value.Contains("close", StringComparison.OrdinalIgnoreCase));

    private static void ThrowIfBodyIsMissing(ErrorSite site)
    {
        if (site.Request.ExpectsInterimResponse)
        {
            throw new NotSupportedException("the client sends its body only after a 100 Continue");
        }
    }

    private static Message Parse(ErrorSite site)
    {
        var message = new Message();
        var bytes = site.Bytes.Span;
        message.TryRead(ref bytes);
        return message;
    }

    /// <summary>A request or a response that is kept whole.</summary>
    private sealed class Message
    {
        private readonly ByteScanner _scanner = new();
        private readonly ArrayBufferWriter<byte> _content = new();
        private HttpBody? _rest;
        private bool _hasHeaders;

        public string StartLine { get; private set; } = "";

        public List<KeyValuePair<string, string>> Headers => _rest?.Headers ?? [];

        public string Body => Encoding.UTF8.GetString(_content.WrittenSpan);

        public bool TryRead(ref ReadOnlySpan<byte> data)
        {
            if (_rest is null)
            {
                if (!_scanner.TryReadLine(ref data))
                {
                    return false;
                }

                StartLine = Encoding.Latin1.GetString(_scanner.Kept).TrimEnd();
                _rest = new HttpBody(_scanner, keepsText: true) { WholeContent = _content };
            }

            _hasHeaders = _hasHeaders || _rest.TryReadHeaders(ref data);
            return _hasHeaders && _rest.TrySkip(ref data);
        }
    }

    private sealed class OwnResponse(byte[] response) : ErrorInjection(ReadOnlyMemory<byte>.Empty)
    {
        public override bool TryRewrite(ref ReadOnlySpan<byte> data, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
        {
            toClient.Write(response);
            WasInjected = true;
            return true;
        }
    }

    private sealed class RewrittenResponse(byte[] substitute, Func<HttpReply, HttpReply?> rewrite) : ErrorInjection(substitute)
    {
        private readonly Message _response = new();
        private readonly ArrayBufferWriter<byte> _original = new();

        public override bool TryRewrite(ref ReadOnlySpan<byte> data, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
        {
            var received = data;
            var isComplete = _response.TryRead(ref data);
            _original.Write(received[..^data.Length]);
            if (!isComplete)
            {
                return false;
            }

            var status = int.Parse(_response.StartLine.Split(' ')[1], CultureInfo.InvariantCulture);
            var rewritten = rewrite(new HttpReply(status, _response.Headers, _response.Body));
            WasInjected = rewritten is not null;
            toClient.Write(rewritten is null ? _original.WrittenSpan : rewritten.ToBytes(false, AsksToClose(_response.Headers)));
            return true;
        }
    }
}
