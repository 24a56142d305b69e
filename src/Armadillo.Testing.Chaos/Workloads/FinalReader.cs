using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>A client or a server that is read at the end of a run.</summary>
/// <param name="client">The client that makes the reads.</param>
/// <param name="server">The server that it reads from, if the workload reads each server.</param>
/// <param name="firstTimeout">The time for the first read.</param>
/// <param name="longestTimeout">The most time that a read gets.</param>
internal sealed class FinalReader(ChaosClient client, string? server, TimeSpan firstTimeout, TimeSpan longestTimeout)
{
    private const int TimeoutGrowth = 4;

    public ChaosClient Client => client;

    public string? Server => server;

    public string Name => server ?? $"{ValueText.Clients([client.Number])}{(client.Server is null ? "" : $" ({client.Server})")}";

    /// <summary>Grows after each timeout: reading everything may take long, but a read that hangs should be repeated soon.</summary>
    public TimeSpan Timeout { get; private set; } = firstTimeout;

    /// <summary>The error of the latest read; null if it has succeeded.</summary>
    public string? Error { get; private set; }

    /// <summary>The time that the latest read had, if that was too short.</summary>
    public TimeSpan? ExceededTimeout { get; private set; }

    /// <summary>Whether the latest read timed out, and the next one gets more time.</summary>
    public bool MayNeedMoreTime => ExceededTimeout < Timeout;

    public void RecordAttempt(string? error)
    {
        Error = error;
        ExceededTimeout = null;
        if (error == OperationCaller.TimeoutError)
        {
            ExceededTimeout = Timeout;
            Timeout = Timeout < longestTimeout / TimeoutGrowth ? Timeout * TimeoutGrowth : longestTimeout;
        }
    }
}
