using System.Globalization;

namespace Armadillo.Testing.Protocols;

/// <summary>
/// Stands in for the reader of a connection that cannot be read. Whatever the client sends counts as an effect. It can also divide the
/// traffic into turns: a turn begins with the first bytes of the client, and the first bytes of the server are its response.
/// </summary>
internal sealed class OpaqueReader : ProtocolReader
{
    private static readonly ProtocolResponse _response = new("responded") { HasEffect = true };

    private bool _awaitsResponse;

    public bool FindsTurns { get; set; }

    public override ProtocolRequest? ReadRequest(ref ReadOnlySpan<byte> data)
    {
        var text = string.Create(CultureInfo.InvariantCulture, $"{data.Length} unreadable bytes");
        var beginsTurn = FindsTurns && !_awaitsResponse;
        _awaitsResponse |= beginsTurn;
        data = [];
        return new ProtocolRequest(RequestKind.Write, "request")
        {
            Text = text,
            Pattern = text,
            MayHaveEffect = true,
            HasResponse = beginsTurn,
            ReadStatements = static () => [new RequestStatement(StatementOperation.Unknown)],
        };
    }

    public override ProtocolResponse? ReadResponse(ref ReadOnlySpan<byte> data, ProtocolRequest? request)
    {
        data = [];
        if (request is null)
        {
            return null;
        }

        _awaitsResponse = false;
        return _response;
    }
}
