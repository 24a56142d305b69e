using System.Buffers;
using System.Globalization;
using System.Text;

namespace Armadillo.Testing.Redis.Protocol;

/// <summary>Puts replies together from the bytes that have arrived. Of RESP 3, it knows what HELLO and tracking need.</summary>
internal sealed class ReplyParser
{
    /// <summary>The lists that lack elements, with the innermost on top.</summary>
    private readonly Stack<(List<Reply> Items, int Count)> _openLists = [];

    /// <summary>Returns the next reply; null if more bytes are needed.</summary>
    /// <param name="bytes">Loses what has been read, which includes the complete elements of an incomplete list.</param>
    public Reply? Read(ref ReadOnlySequence<byte> bytes)
    {
        var reader = new SequenceReader<byte>(bytes);
        var end = bytes.Start;
        Reply? reply = null;
        while (reply is null && TryReadValue(ref reader, out var value))
        {
            end = reader.Position;
            reply = value is null ? null : AddToLists(value);
        }

        bytes = bytes.Slice(end);
        return reply;
    }

    /// <param name="reader">The bytes.</param>
    /// <param name="value">Null for the beginning of a list that has elements.</param>
    private bool TryReadValue(ref SequenceReader<byte> reader, out Reply? value)
    {
        value = null;
        if (!reader.TryReadTo(out ReadOnlySpan<byte> line, "\r\n"u8))
        {
            return false;
        }

        var type = (char)line[0];
        var rest = line[1..];
        if (type is not ('$' or '*' or '>' or '%'))
        {
            value = type switch
            {
                '_' => new Reply(),
                '-' => new Reply(Error: Encoding.UTF8.GetString(rest)),
                _ => new Reply(rest.ToArray()),
            };
            return true;
        }

        var length = int.Parse(rest, CultureInfo.InvariantCulture);
        if (length < 0)
        {
            value = new Reply();
        }
        else if (type == '$')
        {
            if (reader.Remaining < length + 2L)
            {
                return false;
            }

            value = new Reply(new byte[length]);
            reader.TryCopyTo(value.Bytes);
            reader.Advance(length + 2L);
        }
        else if (length == 0)
        {
            value = new Reply(Items: []);
        }
        else
        {
            // A map has a key and a value for each entry.
            var count = type == '%' ? 2 * length : length;
            _openLists.Push((new List<Reply>(count), count));
        }

        return true;
    }

    /// <returns>The whole reply if the value completes it; otherwise null.</returns>
    private Reply? AddToLists(Reply value)
    {
        while (_openLists.TryPeek(out var list))
        {
            list.Items.Add(value);
            if (list.Items.Count < list.Count)
            {
                return null;
            }

            value = new Reply(Items: _openLists.Pop().Items);
        }

        return value;
    }
}
