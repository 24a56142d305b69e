using System.Net;

namespace Armadillo.Testing.Instances;

/// <summary>The body of a response, whose reads are cancelled through the <see cref="RequestTimeout"/> of its request.</summary>
internal sealed class TimedContent : HttpContent
{
    private readonly HttpContent _inner;
    private readonly RequestTimeout _timeout;

    public TimedContent(HttpContent inner, RequestTimeout timeout)
    {
        (_inner, _timeout) = (inner, timeout);
        foreach (var (name, values) in inner.Headers.NonValidated)
        {
            Headers.TryAddWithoutValidation(name, values);
        }
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => _inner.CopyToAsync(stream, context);

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken) =>
        _timeout.RunAsync(token => _inner.CopyToAsync(stream, context, token), cancellationToken);

    protected override void SerializeToStream(Stream stream, TransportContext? context, CancellationToken cancellationToken) =>
        Task.Run(() => SerializeToStreamAsync(stream, context, cancellationToken), CancellationToken.None).GetAwaiter().GetResult();

    protected override async Task<Stream> CreateContentReadStreamAsync()
    {
        // The stream of an upgraded connection, such as a WebSocket, can be written to and has no timeout.
        var stream = await _inner.ReadAsStreamAsync().ConfigureAwait(false);
        return stream.CanWrite ? stream : new TimedStream(stream, _timeout);
    }

    protected override Stream CreateContentReadStream(CancellationToken cancellationToken) => _inner.ReadAsStream(cancellationToken);

    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _inner.Dispose();
        }

        base.Dispose(disposing);
    }

    private sealed class TimedStream(Stream inner, RequestTimeout timeout) : Stream
    {
        public override bool CanRead => inner.CanRead;

        public override bool CanSeek => false;

        public override bool CanWrite => false;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override int Read(byte[] buffer, int offset, int count) => inner.Read(buffer, offset, count);

        public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
            ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var count = 0;
            await timeout.RunAsync(async token => count = await inner.ReadAsync(buffer, token).ConfigureAwait(false), cancellationToken)
                .ConfigureAwait(false);
            return count;
        }

        public override Task CopyToAsync(Stream destination, int bufferSize, CancellationToken cancellationToken) =>
            timeout.RunAsync(token => inner.CopyToAsync(destination, bufferSize, token), cancellationToken);

        public override void Flush() => inner.Flush();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            if (disposing)
            {
                inner.Dispose();
            }

            base.Dispose(disposing);
        }
    }
}
