using System.Buffers.Binary;
using System.Text;

namespace Armadillo.Testing.Postgres.Confinement;

/// <summary>A message of the PostgreSQL protocol; see https://www.postgresql.org/docs/current/protocol-message-formats.html.</summary>
/// <param name="Type">Its first byte; null for the first message of a client, which has none.</param>
/// <param name="Body">What follows its length.</param>
internal sealed record WireMessage(char? Type, byte[] Body)
{
    /// <summary>The number with which a first message or an authentication request begins.</summary>
    public int Code => BinaryPrimitives.ReadInt32BigEndian(Body);

    /// <summary>The body with one character for each byte, which keeps text of any encoding unchanged.</summary>
    public string Text => Encoding.Latin1.GetString(Body);

    public static WireMessage FromText(char? type, string text) => new(type, Encoding.Latin1.GetBytes(text));

    public static WireMessage FromCode(char? type, int code) => new(type, ToBytes(code));

    /// <summary>Returns the error with which a server refuses a connection.</summary>
    public static WireMessage CreateFatalError(string sqlState, string message) =>
        new('E', Encoding.UTF8.GetBytes($"SFATAL\0VFATAL\0C{sqlState}\0M{message}\0\0"));

    public static byte[] ToBytes(int number)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, number);
        return bytes;
    }

    /// <exception cref="IOException">The stream has ended, or speaks another protocol.</exception>
    public static async Task<WireMessage> ReadAsync(Stream stream, bool isFirst, CancellationToken cancellationToken)
    {
        var header = new byte[isFirst ? 4 : 5];
        await stream.ReadExactlyAsync(header, cancellationToken).ConfigureAwait(false);
        var length = BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(^4));

        // The limits of the server.
        var isValid = isFirst ? length is >= 8 and <= 10_000 : length is >= 4 and < 1 << 30;
        if (!isValid)
        {
            throw new IOException("The peer does not speak the PostgreSQL protocol.");
        }

        var body = new byte[length - 4];
        await stream.ReadExactlyAsync(body, cancellationToken).ConfigureAwait(false);
        return new WireMessage(isFirst ? null : (char)header[0], body);
    }

    public ValueTask WriteAsync(Stream stream, CancellationToken cancellationToken)
    {
        byte[] type = Type is { } letter ? [(byte)letter] : [];
        byte[] message = [.. type, .. ToBytes(Body.Length + 4), .. Body];
        return stream.WriteAsync(message, cancellationToken);
    }
}
