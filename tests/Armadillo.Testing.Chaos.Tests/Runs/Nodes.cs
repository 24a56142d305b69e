using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Chaos.Tests.Runs;

/// <summary>Processes that do nothing: five nodes, of which the second leads, and a proxy. The data is in a <see cref="Store"/>.</summary>
[AllowLinkFaults]
public sealed class Nodes() : SystemFixture(
    new ServerSpec("sleep", "1000")
    {
        Name = "node",
        Count = 5,
        Leader = Condition.When("it is the second", (context, _) => ValueTask.FromResult((context.Target.Name == "node-2", ""))),
    },
    new ServerSpec("sleep", "1000") { Name = "proxy", Environment = new Dictionary<string, string> { ["PASSWORD"] = Password } })
{
    public const string Password = "open-sesame";

    /// <summary>A run with these options and <see cref="Once"/> has one short fault of each nemesis.</summary>
    public static ChaosOptions Quick { get; } = new()
    {
        FaultDuration = TimeSpan.FromMilliseconds(10),
        QuietDuration = TimeSpan.FromMilliseconds(10),
        OperationInterval = TimeSpan.FromMilliseconds(1),
        OperationTimeout = TimeSpan.FromMinutes(1),
        SettleTimeout = TimeSpan.Zero,
        MinSuccesses = 1,
        MinSuccessShare = 0,
        Replay = null,
    };

    public static TimeSpan Once { get; } = TimeSpan.FromTicks(1);

    public string? BundleDirectory { get; init; }

    /// <summary>A nemesis that changes something in the test.</summary>
    public static Nemesis Do(string name, Action action) => Nemesis.Custom(name, (_, _) =>
    {
        action();
        return Task.FromResult<IAsyncDisposable?>(null);
    });

    public static async Task<ChaosReport> FailAsync(Chaos chaos, ChaosOptions? options = null) =>
        (await Assert.ThrowsAsync<ChaosException>(() => chaos.CheckAsync(Once, options ?? Quick))).Report;

    /// <summary>Returns the report of a run, whatever its verdict.</summary>
    public static async Task<ChaosReport> JudgeAsync(Chaos chaos, ChaosOptions options)
    {
        try
        {
            return await chaos.CheckAsync(Once, options);
        }
        catch (ChaosException e)
        {
            return e.Report;
        }
    }

    protected override void ConfigureServices(IServiceCollection services) => services
        .Configure<ArmadilloOptions>(options => options.Retention = Retention.Delete)
        .Configure<TestOptions>(
            options => (options.FailureBundles, options.BundleDirectory) = (BundleDirectory is not null, BundleDirectory));
}
