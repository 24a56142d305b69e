namespace Armadillo.Testing;

/// <summary>An option that limits by how much the usage of a server may grow.</summary>
/// <param name="Option">Its name.</param>
/// <param name="Max">Its value.</param>
/// <param name="Read">Returns the value that it limits; <see langword="null"/> when it is unknown.</param>
/// <param name="Describe">Returns a value in words.</param>
internal sealed record UsageLimit(string Option, long Max, Func<ProcessUsage, long?> Read, Func<long, string> Describe)
{
    /// <summary>The limits that are set for one test.</summary>
    public static IReadOnlyList<UsageLimit> ForTest(TestOptions options) => Create(
        (nameof(options.MaxNewDescriptors), options.MaxNewDescriptors),
        (nameof(options.MaxNewSockets), options.MaxNewSockets),
        (nameof(options.MaxNewThreads), options.MaxNewThreads),
        (nameof(options.MaxNewMemory), options.MaxNewMemory));

    /// <summary>The limits that are set for all tests of a class together.</summary>
    public static IReadOnlyList<UsageLimit> ForClass(TestOptions options) => Create(
        (nameof(options.MaxNewDescriptorsPerClass), options.MaxNewDescriptorsPerClass),
        (nameof(options.MaxNewSocketsPerClass), options.MaxNewSocketsPerClass),
        (nameof(options.MaxNewThreadsPerClass), options.MaxNewThreadsPerClass),
        (nameof(options.MaxNewMemoryPerClass), options.MaxNewMemoryPerClass));

    private static IReadOnlyList<UsageLimit> Create(
        (string Name, long? Max) descriptors, (string Name, long? Max) sockets, (string Name, long? Max) threads, (string Name, long? Max) memory)
    {
        ((string Name, long? Max) Option, Func<ProcessUsage, long?> Read, Func<long, string> Describe)[] limits =
        [
            (descriptors, usage => usage.DescriptorCount, count => $"{count} open descriptors"),
            (sockets, usage => usage.Sockets.Values.Sum(), count => $"{count} sockets"),
            (threads, usage => usage.ThreadCount, count => $"{count} threads"),
            (memory, usage => usage.PrivateMemoryBytes, bytes => $"{bytes >> 20} MiB of memory"),
        ];
        return
        [
            .. limits.Where(limit => limit.Option.Max is not null)
                .Select(limit => new UsageLimit(limit.Option.Name, limit.Option.Max!.Value, limit.Read, limit.Describe)),
        ];
    }
}
