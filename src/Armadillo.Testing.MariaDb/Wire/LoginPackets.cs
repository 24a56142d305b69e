using System.Text;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>Finds the user and the database with which a client logs in. See https://mariadb.com/kb/en/connection/.</summary>
internal static class LoginPackets
{
    private const uint DatabaseCapability = 0x8;
    private const uint SecureConnectionCapability = 0x8000;
    private const uint LongAuthenticationCapability = 0x200000;

    /// <summary>The capabilities, the maximum size of packets, the collation and reserved bytes.</summary>
    private const int FixedLength = 32;

    /// <returns>Null for none.</returns>
    public static string? FindInHandshake(ReadOnlySpan<byte> payload, uint capabilities) =>
        (capabilities & DatabaseCapability) == 0 || payload.Length < FixedLength
            ? null
            : FindAfterUser(payload[FixedLength..], capabilities);

    /// <param name="body">A COM_CHANGE_USER after its first byte.</param>
    /// <param name="capabilities">Those of the client.</param>
    /// <returns>Null for none.</returns>
    public static string? FindInChangeOfUser(ReadOnlySpan<byte> body, uint capabilities) =>
        FindAfterUser(body, capabilities & ~LongAuthenticationCapability);

    public static string FindUser(ReadOnlySpan<byte> handshake)
    {
        var fields = handshake[Math.Min(handshake.Length, FixedLength)..];
        return fields.Contains((byte)0) ? TakeString(ref fields) : "";
    }

    private static string? FindAfterUser(ReadOnlySpan<byte> fields, uint capabilities)
    {
        try
        {
            TakeString(ref fields);
            if ((capabilities & LongAuthenticationCapability) != 0)
            {
                var length = (int)PacketScanner.TakeNumber(ref fields);
                fields = fields[length..];
            }
            else if ((capabilities & SecureConnectionCapability) != 0)
            {
                fields = fields[(1 + fields[0])..];
            }
            else
            {
                TakeString(ref fields);
            }

            return TakeString(ref fields) is { Length: > 0 } database ? database : null;
        }
        catch (Exception e) when (e is ArgumentOutOfRangeException or IndexOutOfRangeException)
        {
            // The server decides about such a login. The rest of the connection can still be read.
            return null;
        }
    }

    private static string TakeString(ref ReadOnlySpan<byte> fields)
    {
        var end = fields.IndexOf((byte)0);
        var text = Encoding.UTF8.GetString(fields[..end]);
        fields = fields[(end + 1)..];
        return text;
    }
}
