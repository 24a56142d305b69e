using System.Buffers;

namespace Armadillo.Testing.Protocols.Injection;

/// <summary>
/// Makes one request fail. The server gets a substitute, usually one at which it fails by itself, so that it ends or keeps its transaction
/// by its own rules. The client gets the response with the wanted error in place of the server's.
/// </summary>
/// <param name="substitute">What the server gets instead of the request; empty for nothing.</param>
/// <remarks>
/// The substitute fetches from a missing cursor on PostgreSQL, runs <c>SIGNAL</c> on MariaDB, and is an unknown command on Redis.
/// </remarks>
public abstract class ErrorInjection(ReadOnlyMemory<byte> substitute)
{
    /// <summary>What the server gets instead of the request; empty for nothing.</summary>
    public ReadOnlyMemory<byte> Substitute => substitute;

    /// <summary>Whether later requests wait for the end, because <see cref="TryRewrite"/> may send further ones. Default: no.</summary>
    public bool HoldsLaterRequests { get; init; }

    /// <summary>Whether the connection is closed after the error. Default: no.</summary>
    public bool EndsConnection { get; init; }

    /// <summary>Whether the client has got the error. It has not if the request has failed earlier for a reason of its own.</summary>
    public bool WasInjected { get; protected set; }

    /// <summary>Why the error has not left what the server's own would have; <see langword="null"/> if it has. It fails the test.</summary>
    public string? Problem { get; protected set; }

    /// <summary>Whether the server was left to decide, and has not refused the request with this error. Default: no.</summary>
    public bool WasAllowed { get; protected set; }

    /// <summary>The position of the statement that the server has refused, if it was left to decide. Default: that of the site.</summary>
    public int? RefusedIndex { get; protected set; }

    /// <summary>Returns an injection that waits for nothing from the server.</summary>
    /// <param name="substitute">What the server gets instead of the request. Its response passes unchanged.</param>
    /// <param name="response">What the client gets at once.</param>
    /// <param name="endsConnection">Whether the connection is closed afterwards.</param>
    public static ErrorInjection CreateImmediate(ReadOnlyMemory<byte> substitute, ReadOnlyMemory<byte> response, bool endsConnection) =>
        new Immediate(substitute, response) { EndsConnection = endsConnection };

    /// <summary>Rewrites what the server sends. The first call has no bytes, and comes right after the substitute was sent.</summary>
    /// <param name="data">The server's bytes. Those that are read are removed.</param>
    /// <param name="toClient">Takes what the client gets.</param>
    /// <param name="toServer">Takes further requests, whose responses this method must read.</param>
    /// <returns>Whether the rewriting has ended, so that the remaining bytes pass unchanged. Otherwise all bytes have been read.</returns>
    public abstract bool TryRewrite(ref ReadOnlySpan<byte> data, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer);

    private sealed class Immediate(ReadOnlyMemory<byte> substitute, ReadOnlyMemory<byte> response) : ErrorInjection(substitute)
    {
        public override bool TryRewrite(ref ReadOnlySpan<byte> data, IBufferWriter<byte> toClient, IBufferWriter<byte> toServer)
        {
            toClient.Write(response.Span);
            WasInjected = true;
            return true;
        }
    }
}
