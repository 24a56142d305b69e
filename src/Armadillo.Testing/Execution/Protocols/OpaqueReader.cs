using System.Globalization;

namespace Armadillo.Testing.Protocols;

/// <summary>Stands in for the reader of a connection that cannot be read. Whatever the client sends counts as an effect.</summary>
internal sealed class OpaqueReader : ProtocolReader
{
    public override ProtocolRequest? ReadRequest(ref ReadOnlySpan<byte> data)
    {
        var text = string.Create(CultureInfo.InvariantCulture, $"{data.Length} unreadable bytes");
        data = [];
        return new ProtocolRequest(RequestKind.Write, "request") { Text = text, Pattern = text, MayHaveEffect = true, HasResponse = false };
    }

    public override ProtocolResponse? ReadResponse(ref ReadOnlySpan<byte> data, ProtocolRequest? request)
    {
        data = [];
        return null;
    }
}
