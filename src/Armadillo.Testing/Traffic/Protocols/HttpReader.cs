using System.Globalization;
using System.Text;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.Protocols;

/// <summary>Reads HTTP/1.1. Every request whose method is not a safe one counts as an effect, whatever its status.</summary>
/// <param name="protocol">Says what the requests mean; null for a server without a kit.</param>
internal sealed class HttpReader(HttpWireProtocol? protocol = null) : ProtocolReader, IFailurePointReader
{
    private const string NotHttp = "its protocol is unknown";
    private const int MaxMethodLength = 16;

    private readonly ByteScanner _requests = new();
    private readonly ByteScanner _responses = new();
    private Part _requestPart;
    private Part _responsePart;
    private HttpBody? _requestBody;
    private HttpBody? _responseBody;
    private (string Method, string Target)? _requestLine;
    private string _status = "";

    /// <summary>The request whose body follows the server's interim response.</summary>
    private ProtocolRequest? _announced;

    /// <summary>The last request with <see cref="HttpBody.TestHeader"/>. Its client does not send the next before the response.</summary>
    private ProtocolRequest? _requestOfTest;

    private enum Part
    {
        StartLine,
        Headers,
        Body,

        /// <summary>A body that the kit reads, so that its response counts only afterwards.</summary>
        WantedBody,

        /// <summary>A body that ends with the connection.</summary>
        Rest,
    }

    public string? Database { get; private set; }

    public override ProtocolRequest? ReadRequest(ref ReadOnlySpan<byte> data)
    {
        if (_requestPart == Part.StartLine)
        {
            var isComplete = _requests.TryReadLine(ref data);
            CheckMethod(_requests.Kept);
            if (!isComplete)
            {
                return null;
            }

            _requestLine = ParseRequestLine(Encoding.Latin1.GetString(_requests.Kept).TrimEnd());
            (_requestPart, _requestBody) = (Part.Headers, new HttpBody(_requests, keepsText: NeedsDetails));
        }

        if (_requestPart == Part.Headers)
        {
            if (!_requestBody!.TryReadHeaders(ref data))
            {
                return null;
            }

            _requestPart = Part.Body;
            if (_requestBody.ExpectsContinue)
            {
                // The server may respond without the body, so the headers are the request.
                return _announced = NoteSender(CreateRequest(body: null));
            }
        }

        if (!_requestBody!.TrySkip(ref data))
        {
            return null;
        }

        _requestPart = Part.StartLine;
        if (!_requestBody.ExpectsContinue)
        {
            return NoteSender(CreateRequest(_requestBody.Content));
        }

        _announced!.AppendContent($"{_requestBody.Content}");
        return ProtocolRequest.Passing;
    }

    public override ProtocolResponse? ReadResponse(ref ReadOnlySpan<byte> data, ProtocolRequest? request)
    {
        // A response counts with its headers, because its body may be an endless stream.
        while (true)
        {
            if (_responsePart == Part.WantedBody)
            {
                return ReadWantedBody(ref data, request!);
            }

            if (_responsePart == Part.Rest || (_responsePart == Part.Body && !_responseBody!.TrySkip(ref data)))
            {
                data = [];
                return null;
            }

            if (_responsePart != Part.Headers && !TryReadStatus(ref data, request))
            {
                return null;
            }

            if (!_responseBody!.TryReadHeaders(ref data))
            {
                return null;
            }

            _responsePart = Part.StartLine;
            if (_status[0] == '1')
            {
                continue;
            }

            if (_status is not ("204" or "304") && request!.HttpTarget?.Method != "HEAD")
            {
                _responsePart = _responseBody.HasKnownEnd ? Part.Body : Part.Rest;
            }

            if (_responsePart != Part.Body || _responseBody.Content is null)
            {
                return CreateResponse(request!, body: null);
            }

            _responsePart = Part.WantedBody;
        }
    }

    /// <summary>Another protocol may never send a line feed, so its first bytes must give it away.</summary>
    private static void CheckMethod(ReadOnlySpan<byte> line)
    {
        var end = line.IndexOfAnyExceptInRange((byte)'A', (byte)'Z');
        if (line is [0x16, ..])
        {
            throw new InvalidDataException("it uses TLS");
        }

        if (end == 0 || (end < 0 ? line.Length : end) > MaxMethodLength || (end > 0 && line[end] != ' '))
        {
            throw new InvalidDataException(NotHttp);
        }
    }

    private static (string Method, string Target) ParseRequestLine(string line)
    {
        if (line.Split(' ') is not [var method and not "CONNECT", var target, var version and ("HTTP/1.1" or "HTTP/1.0" or "HTTP/2.0")])
        {
            throw new InvalidDataException(NotHttp);
        }

        if (version == "HTTP/2.0")
        {
            throw new InvalidDataException("it uses HTTP/2");
        }

        return (method, target);
    }

    private static RequestStatement CreateStatement(bool isSafe, string path) =>
        new(isSafe ? StatementOperation.Read : StatementOperation.Unknown) { Values = [new StatementValue(path) { IsString = true }] };

    private ProtocolRequest CreateRequest(ContentBuffer? body)
    {
        var text = body?.ToString();

        // A query string may contain secrets, so only the comparison of results gets it.
        var (method, target) = _requestLine!.Value;
        var parts = target.Split('?', 2);
        var path = parts[0];
        var isSafe = method is "GET" or "HEAD" or "OPTIONS" or "TRACE" or "QUERY";
        var request = new ProtocolRequest(isSafe ? RequestKind.Read : RequestKind.Write, $"{method} {RequestNames.Generalize(path)}")
        {
            Text = $"{method} {path}",
            MayHaveEffect = !isSafe,
            Content = $"{target}\n{text}",
            Headers = _requestBody!.Headers,
            HttpTarget = new HttpRequestTarget(method, path, Query: parts.ElementAtOrDefault(1) ?? ""),
            ReadStatements = () => [CreateStatement(isSafe, path)],
        };
        var described = protocol?.Describe(request, body is { IsKept: true } ? text : null) ?? request;
        Database = NeedsDetails ? protocol?.FindDatabase(request.HttpTarget) : null;
        described.HttpTarget = request.HttpTarget;
        described.PathInDatabase = NeedsDetails ? protocol?.FindPathInDatabase(request.HttpTarget) : null;
        described.IdempotencyKey = _requestBody.IdempotencyKey;
        described.ExpectsInterimResponse = _requestBody.ExpectsContinue;
        described.UnreadBodyReason = _requestBody switch
        {
            { IsCompressed: true } => "it is compressed",
            { ExpectsContinue: true } => "the client sends it only after a 100 Continue",
            { Content.IsKept: false } => $"it is too large (more than {ContentBuffer.Capacity / 1024} KiB)",
            _ => null,
        };
        return described;
    }

    private ProtocolResponse? ReadWantedBody(ref ReadOnlySpan<byte> data, ProtocolRequest request)
    {
        if (!_responseBody!.TrySkip(ref data))
        {
            return null;
        }

        _responsePart = Part.StartLine;
        return CreateResponse(request, _responseBody.Content is { IsKept: true } content ? content.ToString() : null);
    }

    private ProtocolResponse CreateResponse(ProtocolRequest request, string? body)
    {
        if (Declares(request.HttpTarget, _status))
        {
            ReportDeclarations(request, body);
        }

        var response = DescribeResponse(request, body);
        return _responseBody!.Rows is { } rows ? response with { PageRowCount = rows.Count, MayHaveUncountedRows = true } : response;
    }

    private bool Declares(HttpRequestTarget? target, string status) =>
        target is { Method: "POST" or "PUT" } && status[0] == '2' && protocol?.MayDeclare(target.Path) == true;

    private ProtocolRequest NoteSender(ProtocolRequest request)
    {
        _requestOfTest = _requestBody!.HasTestHeader ? request : null;
        return request;
    }

    private void ReportDeclarations(ProtocolRequest request, string? body)
    {
        if (protocol!.ReadDeclarations(request.HttpTarget!, body) is { } names)
        {
            DeclarationListener?.OnDeclared(names, isOfTest: request == _requestOfTest);
        }
        else
        {
            DeclarationListener?.OnUnreadable();
        }
    }

    private ProtocolResponse DescribeResponse(ProtocolRequest request, string? body)
    {
        var isNumber = int.TryParse(_status, CultureInfo.InvariantCulture, out var status);
        if (isNumber && protocol?.ReadsResponseBody(request) == true && protocol.DescribeResponse(request, status, body) is { } described)
        {
            return described;
        }

        return new ProtocolResponse(_status)
        {
            HasEffect = request.MayHaveEffect,
            Number = status,
            ErrorCode = status >= 400 ? _status : null,
        };
    }

    private bool TryReadStatus(ref ReadOnlySpan<byte> data, ProtocolRequest? request)
    {
        _responsePart = Part.StartLine;
        if (request is null && !data.IsEmpty)
        {
            throw new InvalidDataException(_requestLine is null ? NotHttp : "the server has responded before the end of a request");
        }

        if (!_responses.TryReadLine(ref data))
        {
            return false;
        }

        if (Encoding.Latin1.GetString(_responses.Kept).TrimEnd().Split(' ') is not ["HTTP/1.1" or "HTTP/1.0", { Length: 3 } status, ..])
        {
            throw new InvalidDataException(NotHttp);
        }

        if (status == "101")
        {
            throw new InvalidDataException("it has switched from HTTP to another protocol");
        }

        var isWanted = request is not null && protocol?.ReadsResponseBody(request) == true;
        var rows = isWanted && protocol!.FindRowsMember(request!) is { } member ? new JsonRowCounter(member) : null;
        var keepsText = isWanted || Declares(request?.HttpTarget, status);
        (_status, _responsePart, _responseBody) = (status, Part.Headers, new HttpBody(_responses, keepsText) { Rows = rows });
        return true;
    }
}
