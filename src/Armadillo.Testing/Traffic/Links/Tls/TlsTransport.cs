using System.Buffers;

namespace Armadillo.Testing.Links;

/// <summary>
/// Lets an <c>SslStream</c> run on the thread of the links. A write goes on at once, and a read that waits is continued by
/// <see cref="Add"/> before that returns.
/// </summary>
internal sealed class TlsTransport(Action<ReadOnlySpan<byte>> send) : Stream
{
    private readonly ArrayBufferWriter<byte> _received = new();
    private int _position;
    private TaskCompletionSource? _arrival;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>Takes what has arrived from the other end.</summary>
    public void Add(ReadOnlySpan<byte> data)
    {
        _received.Write(data);
        var arrival = _arrival;
        _arrival = null;
        arrival?.SetResult();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (_position == _received.WrittenCount)
        {
            _received.ResetWrittenCount();
            _position = 0;
            _arrival = new TaskCompletionSource();
            await _arrival.Task.ConfigureAwait(false);
        }

        var count = Math.Min(buffer.Length, _received.WrittenCount - _position);
        _received.WrittenMemory.Slice(_position, count).CopyTo(buffer);
        _position += count;
        return count;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        send(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override void Write(ReadOnlySpan<byte> buffer) => send(buffer);

    public override void Write(byte[] buffer, int offset, int count) => send(buffer.AsSpan(offset, count));

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
