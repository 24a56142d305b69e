using System.Globalization;
using System.Text;

namespace Armadillo.Testing.Redis.Protocol;

/// <summary>A reply in the protocol RESP 2: a value, a list, an error, or nothing.</summary>
/// <param name="Bytes">A string or a number.</param>
/// <param name="Items">The elements of a list.</param>
/// <param name="Error">Why the command was refused.</param>
internal sealed record Reply(byte[]? Bytes = null, IReadOnlyList<Reply>? Items = null, string? Error = null)
{
    /// <summary>The value as text, a list line by line; null for nothing.</summary>
    public string? Text => Items is not null ? string.Join('\n', Items.Select(item => item.Text))
        : Bytes is not null ? Encoding.UTF8.GetString(Bytes)
        : null;

    public long Number => long.Parse(Bytes, CultureInfo.InvariantCulture);

    /// <summary>Returns whether another reply has the same content.</summary>
    public bool HasContentOf(Reply other)
    {
        if (Error != other.Error || Items?.Count != other.Items?.Count || Bytes?.Length != other.Bytes?.Length)
        {
            return false;
        }

        for (var index = 0; index < Items?.Count; index++)
        {
            if (!Items[index].HasContentOf(other.Items![index]))
            {
                return false;
            }
        }

        return Bytes.AsSpan().SequenceEqual(other.Bytes);
    }

    /// <summary>Returns this reply if neither it nor one of its elements is an error.</summary>
    /// <exception cref="InvalidOperationException">Redis refused the command.</exception>
    public Reply EnsureSuccess()
    {
        foreach (var item in Items ?? [])
        {
            item.EnsureSuccess();
        }

        return Error is null ? this : throw new InvalidOperationException($"Redis: {Error}");
    }
}
