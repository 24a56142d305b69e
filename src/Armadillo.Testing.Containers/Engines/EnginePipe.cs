using System.IO.Pipes;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Containers.Engines;

/// <summary>The named pipe at which an engine listens on Windows.</summary>
/// <param name="Server">The computer; a dot for this one.</param>
/// <param name="Name">The name of the pipe.</param>
internal sealed partial record EnginePipe(string Server, string Name)
{
    /// <summary>A client waits for a pipe that does not exist just as for one that is busy.</summary>
    private static readonly TimeSpan _connectTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The address with four slashes, the only form that the docker command accepts.</summary>
    internal Uri Address => new($"npipe:////{Server}/pipe/{Name}");

    /// <summary>Parses an address with two or four slashes; <see langword="null"/> when it is not that of a pipe.</summary>
    internal static EnginePipe? TryParse(string address) => Pattern().Match(address) is { Success: true } match
        ? new EnginePipe(match.Groups["server"].Value is not "localhost" and var server ? server : ".", match.Groups["name"].Value)
        : null;

    /// <summary>Lets a handler send all its requests through the pipe.</summary>
    internal void Configure(SocketsHttpHandler handler)
    {
        handler.UseProxy = false;

        // Each wait for the end of a container holds a connection.
        handler.MaxConnectionsPerServer = int.MaxValue;
        handler.ConnectCallback = (_, cancellationToken) => ConnectAsync(cancellationToken);
    }

    private async ValueTask<Stream> ConnectAsync(CancellationToken cancellationToken)
    {
        var pipe = new NamedPipeClientStream(Server, Name, PipeDirection.InOut, PipeOptions.Asynchronous);
        try
        {
            await pipe.ConnectAsync(_connectTimeout, cancellationToken).ConfigureAwait(false);
            return pipe;
        }
        catch (Exception e)
        {
            await pipe.DisposeAsync().ConfigureAwait(false);
            if (e is TimeoutException)
            {
                throw new IOException($"nothing accepts connections at the pipe '{Name}'", e);
            }

            throw;
        }
    }

    [GeneratedRegex(@"^npipe://[/\\]*(?<server>[^/\\]+)[/\\]pipe[/\\](?<name>[^/\\]+)$", RegexOptions.IgnoreCase)]
    private static partial Regex Pattern();
}
