using System.Net.Sockets;
using System.Text;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>Recognises servers that accept connections before they serve them.</summary>
internal static class EarlyConnection
{
    /// <summary>PostgreSQL refuses clients with the error 57P03 while it starts.</summary>
    private const int AskedPort = 5432;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns whether the server serves its clients, as far as that can be asked.</summary>
    internal static async ValueTask<bool> IsServedAsync(
        Socket connection, int serverPort, TimeProvider time, CancellationToken cancellationToken)
    {
        if (serverPort != AskedPort)
        {
            return true;
        }

        try
        {
            // Version 3.0 of the protocol, and a user that exists in most servers.
            await connection.SendAsync((byte[])[0, 0, 0, 23, 0, 3, 0, 0, .. "user\0postgres\0\0"u8], cancellationToken)
                .ConfigureAwait(false);
            var answer = new byte[512];
            var length = await connection.ReceiveAsync(answer, cancellationToken).AsTask()
                .WaitAsync(AnswerTimeout, Deadline.GetClock(time), cancellationToken).ConfigureAwait(false);
            return length > 0 && !Encoding.Latin1.GetString(answer, 0, length).Contains("57P03", StringComparison.Ordinal);
        }
        catch (TimeoutException)
        {
            // Something else listens there.
            return true;
        }
    }
}
