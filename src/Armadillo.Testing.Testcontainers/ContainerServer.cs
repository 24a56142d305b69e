using System.Globalization;
using System.Text.RegularExpressions;
using DotNet.Testcontainers.Containers;

namespace Armadillo.Testing.Testcontainers;

/// <summary>Starts one container, again after each stop, and describes it to the core.</summary>
internal sealed partial class ContainerServer(IContainer container, int? port)
{
    private readonly EngineRequests _engine = new(container);

    /// <summary>Whether the first start here has created the container. Only then is it stopped and deleted.</summary>
    private bool? _isOwn;
    private bool _isInitialized;

    public required Func<CancellationToken, Task>? Reset { get; init; }

    public required Func<CancellationToken, Task>? Initialize { get; init; }

    public async Task<StartedServer> StartAsync(CancellationToken cancellationToken)
    {
        var isFirstStart = _isOwn is null;
        _isOwn ??= container.State == TestcontainersStates.Undefined;
        try
        {
            // After a kill or a crash, Testcontainers believes that the container still runs, until it is told to stop it.
            if (!isFirstStart && !await _engine.IsRunningAsync(cancellationToken).ConfigureAwait(false))
            {
                await container.StopAsync(cancellationToken).ConfigureAwait(false);
            }

            if (container.State != TestcontainersStates.Running)
            {
                await container.StartAsync(cancellationToken).ConfigureAwait(false);
            }

            if (!_isInitialized && Initialize is not null)
            {
                await Initialize(cancellationToken).ConfigureAwait(false);
            }

            _isInitialized = true;
            return Describe();
        }
        catch when (isFirstStart && _isOwn == true)
        {
            await container.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>These brokers give their clients the address at which the container was published.</summary>
    [GeneratedRegex("kafka|redpanda|pulsar", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex AdvertisingImage();

    private StartedServer Describe()
    {
        var values = new Dictionary<string, string>();
        if (ReadConnectionString() is { } connectionString)
        {
            values["connectionString"] = connectionString;
        }

        var isOwn = _isOwn == true;
        return new StartedServer(container.Hostname, FindPort(values.GetValueOrDefault("connectionString")))
        {
            Values = values,
            Handle = container,
            AdvertisesOwnAddress = AdvertisingImage().IsMatch(container.Image.Repository),
            Stop = isOwn ? container.StopAsync : null,
            Kill = _engine.KillAsync,
            Suspend = container.PauseAsync,
            Resume = container.UnpauseAsync,
            Reset = Reset,
            FollowLog = _engine.FollowLogAsync,
            WaitForExit = async token => (int)await container.GetExitCodeAsync(token).ConfigureAwait(false),
            Remove = isOwn ? _ => container.DisposeAsync().AsTask() : static _ => Task.CompletedTask,
        };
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
