using System.Globalization;
using System.Net;
using System.Text;

namespace Armadillo.Testing.Protocols.Injection;

/// <summary>An HTTP response that a failure point sends or rewrites.</summary>
/// <param name="Status">The status code.</param>
/// <param name="Headers">The headers. Those about the length of the body are replaced.</param>
/// <param name="Body">The body, in UTF-8.</param>
public sealed record HttpReply(int Status, IReadOnlyList<KeyValuePair<string, string>> Headers, string Body)
{
    /// <param name="isForHead">Whether it is the response to a HEAD request, which has no body.</param>
    /// <param name="endsConnection">Whether the connection is closed afterwards.</param>
    internal byte[] ToBytes(bool isForHead, bool endsConnection)
    {
        using var standard = new HttpResponseMessage((HttpStatusCode)Status);
        var body = Encoding.UTF8.GetBytes(Body);
        var head = new StringBuilder().Append(CultureInfo.InvariantCulture, $"HTTP/1.1 {Status} {standard.ReasonPhrase}\r\n");
        foreach (var (name, value) in Headers.Where(header => !HttpBody.DescribesLength(header.Key)))
        {
            head.Append(name).Append(": ").Append(value).Append("\r\n");
        }

        if (endsConnection && !HttpInjection.AsksToClose(Headers))
        {
            head.Append("Connection: close\r\n");
        }

        var mayHaveBody = Status is not (204 or 304);
        if (mayHaveBody)
        {
            head.Append(CultureInfo.InvariantCulture, $"Content-Length: {body.Length}\r\n");
        }

        return [.. Encoding.Latin1.GetBytes(head.Append("\r\n").ToString()), .. mayHaveBody && !isForHead ? body : []];
    }
}
