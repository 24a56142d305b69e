using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Instances;
using Armadillo.Testing.Native;
using Armadillo.Testing.Stacks;

namespace Armadillo.Testing.Topologies;

/// <summary>Finds out what the instances of one topology do while they run.</summary>
internal sealed class HangDiagnosis(TopologyParts parts) : IHangDiagnosis
{
    private static readonly TimeSpan _coreTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan _maxReuseAge = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private Task<IReadOnlyList<InstanceStacks>>? _lastReading;
    private long _startTimestamp;
    private int _readerCount;

    public bool IsReading => Volatile.Read(ref _readerCount) > 0;

    public StackReader StackReader { get; } = new(parts.Services.InstanceServices.Launcher, parts.Services.Time);

    /// <summary>For reading the stacks of one process; zero when nobody wants them.</summary>
    public TimeSpan StackTimeout => parts.Deadlines.Scale(parts.Services.CrashOptions.StackTimeout);

    /// <summary>Reads the stacks of all running instances now: an instance often hangs because of another one.</summary>
    public Task<IReadOnlyList<InstanceStacks>> ReadAllStacksAsync() => ReadAllStacksAsync(allowRecent: false);

    /// <summary>Reads where a test method is; <see langword="null"/> when it is no longer running.</summary>
    public async Task<InstanceStacks?> ReadTestStacksAsync(string testMethod) =>
        await StackReader.ReadTestAsync(testMethod, parts.Workspace.Directory, StackTimeout).ConfigureAwait(false) is { } stacks
            ? new InstanceStacks("the test", stacks)
            : null;

    public async Task<InstanceStacks?> ReadStacksAsync(Instance instance)
    {
        // Several instances that refuse to stop need only one reading.
        var stacks = StackTimeout == TimeSpan.Zero
            ? null
            : (await ReadAllStacksAsync(allowRecent: true).ConfigureAwait(false)).FirstOrDefault(read => read.Instance == instance.Name);
        if (parts.Services.CrashOptions.CoreBeforeKill && instance.LastProcess is { Pid: > 0 } process)
        {
            try
            {
                var path = await WriteCoreDumpAsync(instance, process.Pid, _coreTimeout, CancellationToken.None).ConfigureAwait(false);
                parts.Events.Append(new Note($"core file before the kill: {path}") { Instance = instance.Name });
            }
            catch (Exception e) when (ToolRunner.IsToolFailure(e))
            {
                parts.Events.Append(new Note($"no core file before the kill: {e.Message}") { Instance = instance.Name });
            }
        }

        return stacks;
    }

    public Task<string> WriteCoreDumpAsync(Instance instance, int pid, TimeSpan timeout, CancellationToken cancellationToken)
    {
        parts.Workspace.Keep($"a core dump of {instance.Name} was requested");
        return ReadAsync(() => new CoreWriter(parts.Services.InstanceServices.Launcher, parts.Services.Time)
            .WriteAsync(instance.Name, pid, instance.Directories, parts.Deadlines.Within(timeout).Remaining, cancellationToken));
    }

    private async Task<T> ReadAsync<T>(Func<Task<T>> read)
    {
        Interlocked.Increment(ref _readerCount);
        try
        {
            return await read().ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref _readerCount);
        }
    }

    /// <summary>Reads them after an earlier reading has ended, because two debuggers cannot attach to the same process.</summary>
    /// <param name="allowRecent">Whether a reading that began a moment ago will do.</param>
    private Task<IReadOnlyList<InstanceStacks>> ReadAllStacksAsync(bool allowRecent)
    {
        lock (_lock)
        {
            if (!allowRecent || _lastReading is null || parts.Services.Time.GetElapsedTime(_startTimestamp) > _maxReuseAge)
            {
                _startTimestamp = parts.Services.Time.GetTimestamp();
                _lastReading = ReadAfterAsync(_lastReading ?? Task.CompletedTask);
            }

            return _lastReading;
        }
    }

    private async Task<IReadOnlyList<InstanceStacks>> ReadAfterAsync(Task earlier)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var running = parts.Instances.Where(instance => instance.ProcessId is not null);
        return await ReadAsync(() => Task.WhenAll(running.Select(ReadLiveStacksAsync))).ConfigureAwait(false);
    }

    private async Task<InstanceStacks> ReadLiveStacksAsync(Instance instance)
    {
        if (instance.ProcessId is not { } pid)
        {
            return new InstanceStacks(instance.Name, new ProcessStacks { Source = "live process", Problems = [$"{instance.Name} ended meanwhile"] });
        }

        var logDirectory = instance.Directories.Log;
        var read = await StackReader.ReadLiveAsync(pid, logDirectory, StackTimeout, CancellationToken.None).ConfigureAwait(false);
        var stacks = new InstanceStacks(instance.Name, read);

        // A full disk may be why it hangs; the result has the stacks all the same.
        FileErrors.Ignore(() => File.WriteAllText(Path.Combine(logDirectory, "hang.txt"), StackText.Compose(stacks)));
        return stacks;
    }
}
