using System.Diagnostics;
using Armadillo.Testing.Adapters;
using DotNet.Testcontainers.Builders;
using Microsoft.Extensions.Logging.Abstractions;

namespace Armadillo.Benchmarks.Features;

/// <summary>The server on which the hand-written cleanup runs. No test uses it, so the library neither watches nor resets it.</summary>
internal sealed class ReferenceServer(Product product, int tables) : IAsyncDisposable
{
    private static readonly TimeSpan _startTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan _connectInterval = TimeSpan.FromMilliseconds(50);

    private readonly Stack<IAsyncDisposable> _parts = [];
    private ITopologyFixture _fixture = null!;

    public Client Client { get; private set; } = null!;

    public string Administrator => product.GetAdministrator(_fixture);

    public async Task StartInstalledAsync()
    {
        _fixture = product.CreateFixture(tables, image: null, existingServer: null);
        Own((IAsyncDisposable)_fixture);
        await _fixture.StartAsync();
        Client = Own(await product.ConnectAsync(product.GetConnectionString(_fixture), tables));
    }

    /// <summary>Polls with the driver, which notices the start sooner than the wait strategies of Testcontainers do.</summary>
    public async Task StartContainerAsync()
    {
        // The private engine has an old API, no image of the reaper, and no default network.
        Environment.SetEnvironmentVariable("DOCKER_API_VERSION", "1.41");
        Environment.SetEnvironmentVariable("TESTCONTAINERS_RYUK_DISABLED", "true");
        Environment.SetEnvironmentVariable("TESTCONTAINERS_HOST_OVERRIDE", "127.0.0.1");
        var recipe = product.Container;
        var quiet = NullLogger.Instance;
        var container = Own(new ContainerBuilder(recipe.Image)
            .WithLogger(quiet)
            .WithNetwork(Own(new NetworkBuilder().WithLogger(quiet).Build()))
            .WithPortBinding(recipe.Port, assignRandomHostPort: true)
            .WithEntrypoint("/bin/sh", "-ec", recipe.Script)
            .WithCreateParameterModifier(parameters =>
            {
                parameters.User = "nobody";
                parameters.HostConfig!.PortBindings!.Values.Single().Single().HostIP = "127.0.0.1";
            })
            .Build());
        await container.StartAsync();
        var connectionString = recipe.GetConnectionString(container.GetMappedPublicPort(recipe.Port));
        var begin = Stopwatch.GetTimestamp();
        while (Client is null)
        {
            try
            {
                Client = Own(await product.ConnectAsync(connectionString, tables));
            }
            catch (Exception) when (Stopwatch.GetElapsedTime(begin) < _startTimeout)
            {
                await Task.Delay(_connectInterval);
            }
        }

        await Client.CreateSchemaAsync();
    }

    public async ValueTask DisposeAsync()
    {
        while (_parts.TryPop(out var part))
        {
            await part.DisposeAsync();
        }
    }

    private T Own<T>(T part)
        where T : IAsyncDisposable
    {
        _parts.Push(part);
        return part;
    }
}

/// <summary>How Testcontainers runs a server.</summary>
/// <param name="Image">The default image of the kit.</param>
/// <param name="Port">The port in the container.</param>
/// <param name="Script">Does what the entry point of the official image does, which the images of the tests lack.</param>
/// <param name="GetConnectionString">Takes the published port.</param>
internal sealed record ContainerRecipe(string Image, int Port, string Script, Func<int, string> GetConnectionString);
