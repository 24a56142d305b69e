namespace Armadillo.Testing.Protocols;

/// <summary>
/// Collects the lines, blocks and messages of a stream that arrives in arbitrary slices. It keeps the beginning of each and skips the rest.
/// After a method has returned <see langword="false"/>, call the same method with the next slice.
/// </summary>
public sealed class ByteScanner
{
    /// <summary>The number of bytes that are kept of a line, a block or a message by default.</summary>
    public const int Capacity = 64 * 1024;

    private const int LongCapacity = 8 * 1024 * 1024;

    private byte[] _kept = new byte[256];
    private bool _isComplete;
    private int _capacity = Capacity;

    /// <summary>Whether it keeps up to 8 MiB of whatever begins from now on. Default: no.</summary>
    public bool KeepsLongMessages { get; set; }

    /// <summary>The beginning of what was read last. It is valid until the next call.</summary>
    public ReadOnlySpan<byte> Kept => _kept.AsSpan(0, (int)Math.Min(Length, _capacity));

    /// <summary>The number of bytes of what was read last, including those that were skipped.</summary>
    public long Length { get; private set; }

    /// <summary>Whether <see cref="Kept"/> lacks the end.</summary>
    public bool IsTruncated => Length > _capacity;

    /// <summary>Whether something has been begun, and its end has not arrived yet.</summary>
    public bool IsIncomplete => !_isComplete && Length > 0;

    /// <summary>Reads up to and including the next line feed.</summary>
    /// <param name="data">The bytes. Those that are read are removed.</param>
    /// <returns>Whether the line is complete.</returns>
    public bool TryReadLine(ref ReadOnlySpan<byte> data)
    {
        Begin();
        var end = data.IndexOf((byte)'\n');
        Take(ref data, end < 0 ? data.Length : end + 1);
        _isComplete = end >= 0;
        return _isComplete;
    }

    /// <summary>Reads a known number of bytes.</summary>
    /// <param name="data">The bytes. Those that are read are removed.</param>
    /// <param name="length">The length of the block.</param>
    /// <returns>Whether the block is complete.</returns>
    public bool TryReadBlock(ref ReadOnlySpan<byte> data, long length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        Begin();
        _isComplete = TakeUpTo(ref data, length);
        return _isComplete;
    }

    /// <summary>Reads a message whose header tells its length.</summary>
    /// <param name="data">The bytes. Those that are read are removed.</param>
    /// <param name="headerLength">The length of the header.</param>
    /// <param name="getLength">Gets the header and returns the length of the message, including the header.</param>
    /// <returns>Whether the message is complete.</returns>
    /// <exception cref="InvalidDataException">The message is shorter than its header.</exception>
    public bool TryReadMessage(ref ReadOnlySpan<byte> data, int headerLength, Func<ReadOnlySpan<byte>, long> getLength)
    {
        ArgumentNullException.ThrowIfNull(getLength);
        Begin();
        if (!TakeUpTo(ref data, headerLength))
        {
            return false;
        }

        var length = getLength(Kept[..headerLength]);
        if (length < headerLength)
        {
            throw new InvalidDataException("a message has an invalid length");
        }

        _isComplete = TakeUpTo(ref data, length);
        return _isComplete;
    }

    private void Begin()
    {
        if (_isComplete)
        {
            _isComplete = false;
            Length = 0;
        }

        if (Length == 0)
        {
            _capacity = KeepsLongMessages ? LongCapacity : Capacity;
            Array.Resize(ref _kept, Math.Min(_kept.Length, Capacity));
        }
    }

    private bool TakeUpTo(ref ReadOnlySpan<byte> data, long length)
    {
        Take(ref data, (int)Math.Clamp(length - Length, 0, data.Length));
        return Length >= length;
    }

    private void Take(ref ReadOnlySpan<byte> data, int count)
    {
        var start = Kept.Length;
        var keptCount = Math.Min(count, _capacity - start);
        if (start + keptCount > _kept.Length)
        {
            Array.Resize(ref _kept, Math.Min(_capacity, 2 * (start + keptCount)));
        }

        data[..keptCount].CopyTo(_kept.AsSpan(start));
        Length += count;
        data = data[count..];
    }
}
