using System.Buffers;

namespace Armadillo.Testing.RequestCapture;

/// <summary>The body of the response to a copy. It starts the response before each write and flush.</summary>
/// <param name="startAsync">Starts the response, unless it has started.</param>
internal sealed class StartingStream(Func<Task> startAsync) : Stream
{
    private readonly ArrayBufferWriter<byte> _content = new();

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public byte[] ToArray() => _content.WrittenSpan.ToArray();

    public override void Write(byte[] buffer, int offset, int count) => WriteAsync(buffer, offset, count).GetAwaiter().GetResult();

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await startAsync().ConfigureAwait(false);
        _content.Write(buffer.Span);
    }

    public override void Flush() => startAsync().GetAwaiter().GetResult();

    public override Task FlushAsync(CancellationToken cancellationToken) => startAsync();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
