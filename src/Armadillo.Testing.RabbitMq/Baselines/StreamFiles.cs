namespace Armadillo.Testing.RabbitMq.Baselines;

/// <summary>
/// The sizes of the files of the baseline's streams. A stream cannot be purged, and the server reports its length seconds late, but its
/// files grow with each message before that is confirmed.
/// </summary>
internal sealed class StreamFiles
{
    private readonly Dictionary<string, long> _sizes;
    private readonly int _streamCount;

    public StreamFiles(Instance server, int streamCount)
    {
        _streamCount = streamCount;
        _sizes = streamCount == 0 ? [] : Directory.GetDirectories(server.Directories.Data)
            .Select(node => Path.Combine(node, "stream")).Where(Directory.Exists).SelectMany(Directory.GetDirectories)
            .ToDictionary(directory => directory, GetSize);
    }

    /// <summary>Whether a stream may have changed. Always where the files are on the machine of a container engine.</summary>
    public bool MayHaveChanged => _sizes.Count < _streamCount || _sizes.Any(stream => GetSize(stream.Key) != stream.Value);

    private static long GetSize(string directory) =>
        Directory.Exists(directory) ? new DirectoryInfo(directory).GetFiles("*.segment").Sum(file => file.Length) : -1;
}
