namespace Armadillo.Testing.RabbitMq.Baselines;

/// <summary>
/// Measures streams by their files. The server reports the length of a stream seconds late, but its files grow with each message before
/// that is confirmed.
/// </summary>
internal static class StreamFiles
{
    private const int HeaderLength = 8;

    /// <summary>Returns the number of bytes in all streams; null when the files are on the machine of a container engine.</summary>
    public static long? Measure(Instance server)
    {
        var nodes = new DirectoryInfo(server.Directories.Data).GetDirectories();
        var options = new EnumerationOptions { RecurseSubdirectories = true };
        return nodes.Length == 0 ? null : nodes.SelectMany(node => node.GetDirectories("stream"))
            .SelectMany(streams => streams.GetFiles("*.segment", options))
            .Sum(file => file.Exists ? Math.Max(0, file.Length - HeaderLength) : 0);
    }
}
