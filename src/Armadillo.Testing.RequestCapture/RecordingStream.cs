namespace Armadillo.Testing.RequestCapture;

/// <summary>Keeps what an application reads of a request's body. Reading ahead would block on a body that is still being written.</summary>
/// <param name="inner">The body.</param>
internal sealed class RecordingStream(Stream inner) : Stream
{
    public const int Capacity = 16 * 1024 * 1024;

    private readonly List<byte> _recorded = [];

    public byte[] Recorded => [.. _recorded];

    public bool IsTooLong { get; private set; }

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override int Read(byte[] buffer, int offset, int count) => Record(buffer.AsSpan(offset, inner.Read(buffer, offset, count)));

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = await inner.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        return Record(buffer.Span[..count]);
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    private int Record(ReadOnlySpan<byte> bytes)
    {
        IsTooLong |= _recorded.Count + bytes.Length > Capacity;
        if (!IsTooLong)
        {
            _recorded.AddRange(bytes);
        }

        return bytes.Length;
    }
}
