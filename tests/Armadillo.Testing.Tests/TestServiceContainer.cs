using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests;

/// <summary>A service container for one test, with a root directory that is deleted afterwards.</summary>
internal sealed class TestServiceContainer : IAsyncDisposable
{
    private readonly ServiceProvider _provider;

    public TestServiceContainer(Action<ArmadilloOptions>? configure = null, TimeProvider? time = null)
    {
        Root = Directory.CreateTempSubdirectory("armadillo-tests-").FullName;
        _provider = new ServiceCollection()
            .AddSingleton(time ?? TimeProvider.System)
            .AddArmadillo(options =>
            {
                options.RootDirectory = Root;
                options.Crashes.StackTimeout = TimeSpan.Zero;
                configure?.Invoke(options);
            })
            .BuildServiceProvider();
    }

    public string Root { get; }

    public ITopologyStarter Starter => _provider.GetRequiredService<ITopologyStarter>();

    public IServiceProvider Services => _provider;

    /// <summary>Other containers read no stacks after a crash or a hang, because a debugger takes seconds.</summary>
    public static TestServiceContainer WithStacks(Action<ArmadilloOptions>? configure = null) => new(options =>
    {
        options.Crashes.StackTimeout = new CrashOptions().StackTimeout;
        configure?.Invoke(options);
    });

    public async ValueTask DisposeAsync()
    {
        await _provider.DisposeAsync();
        Directory.Delete(Root, recursive: true);
    }
}
