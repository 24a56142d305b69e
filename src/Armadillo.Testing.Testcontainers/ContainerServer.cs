using System.Globalization;
using System.Text.RegularExpressions;
using DotNet.Testcontainers.Containers;

namespace Armadillo.Testing.Testcontainers;

/// <summary>Starts one container, again after each stop, and describes it to the core.</summary>
internal sealed partial class ContainerServer(IContainer container, string name, int? port)
{
    private readonly SharedContainer _shared = SharedContainer.Of(container);

    public required Func<CancellationToken, Task>? Reset { get; init; }

    public required Func<CancellationToken, Task> Initialize { get; init; }

    /// <summary>The user's callback behind <see cref="Initialize"/>, by which fixtures recognize that they would do the same.</summary>
    public required Delegate? Initializer { get; init; }

    public async Task<StartedServer> StartAsync(CancellationToken cancellationToken)
    {
        // A container of other code outlives its fixtures, and each of them initializes it.
        var isOwn = _shared.IsOwn || !_shared.Engine.HasContainer;
        var initializer = isOwn ? Initializer : null;
        var use = await _shared.StartAsync((object?)initializer ?? this, Initialize, cancellationToken).ConfigureAwait(false);
        try
        {
            return await DescribeAsync(use, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await _shared.ReleaseAsync(use, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>These brokers give their clients the address at which the container was published.</summary>
    [GeneratedRegex("kafka|redpanda|pulsar", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex AdvertisingImage();

    private async Task<StartedServer> DescribeAsync(ContainerUse use, CancellationToken cancellationToken)
    {
        var values = new Dictionary<string, string>();
        if (ReadConnectionString() is { } connectionString)
        {
            values["connectionString"] = connectionString;
        }

        var description = await _shared.Engine.InspectAsync(cancellationToken).ConfigureAwait(false)
            ?? throw new InvalidOperationException($"The container of {container.Image.FullName} was removed right after its start.");
        var startupLog = await _shared.Engine.ReadLogAsync(description, cancellationToken).ConfigureAwait(false);
        var foreignStops = _shared.ForeignStopCount;
        var outlivesTopology = !_shared.IsOwn || EngineRequests.IsKept(description);
        return new StartedServer(container.Hostname, FindPort(values.GetValueOrDefault("connectionString")))
        {
            Values = values,
            Handle = container,
            AdvertisesOwnAddress = AdvertisingImage().IsMatch(container.Image.Repository),
            LosesDataOnRestart = EngineRequests.LosesDataOnRestart(description),
            Stop = _shared.IsOwn ? token => _shared.StopAsync(use, token) : null,
            Kill = token => _shared.KillAsync(use, token),
            Suspend = container.PauseAsync,
            Resume = container.UnpauseAsync,
            Reset = Reset,
            Verify = token => VerifyAsync(use, foreignStops, token),
            StartupLog = startupLog,
            FollowLog = (log, token) => _shared.Engine.FollowLogAsync(description, startupLog.Length, log, token),
            WaitForExit = token => WaitForCrashAsync(foreignStops, token),
            Release = token => _shared.ReleaseAsync(use, token),

            // Tells the core that the data remains, so that it resets the server for a fresh topology.
            Remove = outlivesTopology ? static _ => Task.CompletedTask : null,
        };
    }

    private async Task<int> WaitForCrashAsync(int foreignStops, CancellationToken cancellationToken)
    {
        var exitCode = (int)await container.GetExitCodeAsync(cancellationToken).ConfigureAwait(false);
        if (_shared.ForeignStopCount != foreignStops)
        {
            // This is no crash. VerifyAsync reports it.
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }

        return exitCode;
    }

    private async Task VerifyAsync(ContainerUse use, int foreignStops, CancellationToken cancellationToken)
    {
        if (container.State == TestcontainersStates.Paused)
        {
            await container.UnpauseAsync(cancellationToken).ConfigureAwait(false);
        }

        if (_shared.ForeignStopCount != foreignStops)
        {
            await _shared.ForgetAsync(use, cancellationToken).ConfigureAwait(false);
            throw new InvalidOperationException(
                "the test called the container's own StopAsync, after which its clients cannot find it. "
                + $"Call fixture[\"{name}\"].StopAsync(), StartAsync() or RestartAsync() instead, which keep its address.");
        }
    }

    /// <summary>Most modules have this method, but only those of databases declare it in an interface.</summary>
    private string? ReadConnectionString()
    {
        if (container is IDatabaseContainer database)
        {
            return database.GetConnectionString();
        }

        var method = container.GetType().GetMethod(nameof(IDatabaseContainer.GetConnectionString), Type.EmptyTypes);
        return method?.Invoke(container, []) as string;
    }

    private int FindPort(string? connectionString)
    {
        if (port is { } chosen)
        {
            return container.GetMappedPublicPort(chosen);
        }

        var published = container.GetMappedPublicPorts();
        var candidates = published.Values.Distinct().ToList();
        if (candidates.Count > 1 && connectionString is not null)
        {
            candidates.RemoveAll(number => !Regex.IsMatch(connectionString, $@"\b{number.ToString(CultureInfo.InvariantCulture)}\b"));
        }

        if (candidates is [var only])
        {
            return only;
        }

        throw new InvalidOperationException(published.Count == 0
            ? $"The container of {container.Image.FullName} publishes no port. Add one with WithPortBinding."
            : $"The container of {container.Image.FullName} publishes the ports {string.Join(", ", published.Keys.Order())}. "
                + "Pass the one that its clients use to AsServer, as 'port:'.");
    }
}
