using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Armadillo.Testing.Callbacks;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.Hosts;

/// <summary>An application in the test process: a generic host, such as that of a <c>WebApplicationFactory</c>.</summary>
internal sealed partial class ApplicationHost
{
    /// <summary>Weak, because a host that is built and dropped never reports its end.</summary>
    private readonly WeakReference<IHost> _host;

    /// <summary>Tied to the host, which the entries of a cache may refer to.</summary>
    private readonly ConditionalWeakTable<IHost, CacheSnapshot> _cachesAtStart = [];
    private readonly CancellationToken _started;
    private readonly CancellationToken _stopping;

    /// <summary>The numbers in its configuration that could be ports.</summary>
    private readonly HashSet<int> _configuredPorts = [];

    /// <summary>The topologies whose addresses were read while it was being built, or by its own code.</summary>
    private ImmutableHashSet<object> _topologies;
    private int _requestCount;

    public ApplicationHost(IHost host, ImmutableHashSet<object> topologies)
    {
        _host = new WeakReference<IHost>(host);
        _topologies = topologies;
        _started = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted;
        _stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        ContainerId = host.Services.GetHashCode();
        Name = host.Services.GetRequiredService<IHostEnvironment>().ApplicationName;
        IsUnderTestServer = host.Services.GetService<IHostLifetime>()?.GetType().Namespace == "Microsoft.AspNetCore.TestHost";
        HookBoundary.Run("find the addresses in the configuration of an application", () => ReadConfiguration(host));
    }

    public string Name { get; }

    /// <summary>The values in its settings files and user secrets, including those that another source hides.</summary>
    public List<KeyValuePair<string, string>> FileSettings { get; } = [];

    /// <summary>The number by which the events of its service container name that container.</summary>
    public int ContainerId { get; }

    public long BuildTimestamp { get; } = Stopwatch.GetTimestamp();

    public bool IsAlive => !_stopping.IsCancellationRequested && _host.TryGetTarget(out _);

    /// <summary>Whether its stop has begun. The timers of a host that nobody refers to anymore may still be running.</summary>
    public bool IsStopping => _stopping.IsCancellationRequested;

    /// <summary>Whether its startup has succeeded, even if it has stopped since.</summary>
    public bool HasStarted => _started.IsCancellationRequested;

    /// <summary>Whether it runs in ASP.NET Core's in-memory server, which a stub for other code to call does not.</summary>
    public bool IsUnderTestServer { get; }

    /// <summary>How many HTTP requests it has received.</summary>
    public int RequestCount => Volatile.Read(ref _requestCount);

    /// <summary>Whether it is known to use a topology of any fixture through the fixture's own members.</summary>
    public bool HasKnownTopology => !_topologies.IsEmpty;

    public void CountRequest() => Interlocked.Increment(ref _requestCount);

    /// <summary>Returns its caches as the first call has found them; null when the host is gone.</summary>
    public CacheSnapshot? GetCachesAtStart() =>
        _host.TryGetTarget(out var host) ? _cachesAtStart.GetValue(host, static started => CacheSnapshot.Take(started.Services)) : null;

    /// <summary>Returns the time of a <see cref="TimeProvider"/> that replaces the system's in its services; null without one.</summary>
    public DateTimeOffset? ReadReplacedClock()
    {
        try
        {
            var clock = _host.TryGetTarget(out var host) ? host.Services.GetService<TimeProvider>() : null;
            return clock == TimeProvider.System ? null : clock?.GetUtcNow();
        }
        catch (Exception)
        {
            // It may be a scoped service, or a strict mock.
            return null;
        }
    }

    /// <summary>Returns a service of the application; null when there is none, or the application has been disposed.</summary>
    public T? FindService<T>()
        where T : class
    {
        try
        {
            return _host.TryGetTarget(out var host) ? host.Services.GetService<T>() : null;
        }
        catch (ObjectDisposedException)
        {
            return null;
        }
    }

    public void AddTopology(object topology) => ImmutableInterlocked.Update(ref _topologies, all => all.Add(topology));

    /// <summary>Returns whether it has got an address of a topology.</summary>
    /// <param name="topology">Identifies the topology.</param>
    /// <param name="ports">The ports at which clients reach its servers.</param>
    public bool Uses(object topology, IEnumerable<int> ports) => _topologies.Contains(topology) || _configuredPorts.Overlaps(ports);

    private void ReadConfiguration(IHost host)
    {
        var configuration = host.Services.GetRequiredService<IConfiguration>();
        var files = ((configuration as IConfigurationRoot)?.Providers ?? []).OfType<FileConfigurationProvider>().ToList();
        foreach (var setting in ConfigurationReads.ListAll(configuration))
        {
            foreach (var file in files)
            {
                if (file.TryGet(setting.Key, out var value) && value is not null)
                {
                    FileSettings.Add(new(setting.Key, value));
                }
            }

            foreach (Match match in PortInAddress().Matches(setting.Value ?? ""))
            {
                _configuredPorts.Add(int.Parse(match.Groups["port"].ValueSpan, CultureInfo.InvariantCulture));
            }
        }
    }

    [GeneratedRegex(@"(?:^|:|port\s*=\s*)(?<port>[0-9]{4,5})(?![0-9])", RegexOptions.IgnoreCase)]
    private static partial Regex PortInAddress();
}
