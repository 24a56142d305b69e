using System.Globalization;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>The first line of a reply.</summary>
/// <param name="Type">Its first character.</param>
/// <param name="Header">The rest: a length, or the content of a simple value.</param>
internal readonly record struct RespHead(char Type, string Header)
{
    public bool IsNull => Type == '_' || (Type is '$' or '*' && Header == "-1");

    public string? ErrorCode => Type is '-' or '!' ? Header.Split(' ')[0] : null;

    /// <summary>The number of elements of an array, a set or a map; null for any other value.</summary>
    public long? Length => !IsNull && Type is '*' or '~' or '%' ? long.Parse(Header, CultureInfo.InvariantCulture) : null;

    public static bool IsScan(string command) => command.EndsWith("SCAN", StringComparison.Ordinal);

    /// <summary>Returns whether the values may be in lists within the reply, so that its length does not count them.</summary>
    public bool NestsValues(string command) => Length > 0
        && command is "XREAD" or "XREADGROUP" or "XAUTOCLAIM" or "LMPOP" or "BLMPOP" or "ZMPOP" or "BZMPOP"
            or "EVAL" or "EVAL_RO" or "EVALSHA" or "EVALSHA_RO" or "FCALL" or "FCALL_RO";

    /// <summary>Returns the number of values in the reply. The single value that a write returns does not say what has changed.</summary>
    public long? CountValues(string command)
    {
        if (IsScan(command))
        {
            // Its two elements are a cursor and a list.
            return null;
        }

        if (Length is { } length)
        {
            return length;
        }

        if (CommandKinds.GetKind(command) != RequestKind.Read)
        {
            return null;
        }

        return Type switch
        {
            _ when IsNull => 0,
            '$' or '=' => 1,
            _ => null,
        };
    }
}
