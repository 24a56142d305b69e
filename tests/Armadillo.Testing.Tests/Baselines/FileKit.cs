using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Baselines;

/// <summary>The smallest kit: a server whose state is the names of the files in its data directory.</summary>
internal sealed record FileSpec : ITopologySpec
{
    public TopologySpec ToTopologySpec()
    {
        var server = Shells.Shell("files", "exec sleep 1000") with { Access = plan => [new("directory", plan.Self.Directories.Data)] };
        return Shells.Topology(server) with { Source = this };
    }

    void ITopologySpec.AddServices(IServiceCollection services) => services
        .AddKit<FileSpec, FileServer>(static (topology, _) => new FileServer(topology))
        .WithBaseline(static server => new FileBaseline(server));
}

internal sealed class FileServer(Topology topology)
{
    public Topology Topology => topology;

    public Instance Instance => topology["files"];

    public IReadOnlyList<string> Names =>
        [.. new DirectoryInfo(Instance.Directories.Data).GetFiles().Select(file => file.Name).Order(StringComparer.Ordinal)];

    public void Write(string name) => File.WriteAllText(GetPath(name), "");

    public string GetPath(string name) => Path.Combine(Instance.Directories.Data, name);
}

/// <summary>The beginning of a new file's name says what the reset makes of it.</summary>
internal sealed class FileBaseline(FileServer server) : ServerBaseline(server.Topology, server.Instance)
{
    private IReadOnlyList<string> _names = [];

    /// <summary>What it claims to have spent on the file <c>row-large</c>.</summary>
    public static TimeSpan LargeRowTime { get; } = TimeSpan.FromHours(1);

    public override bool IsOutdated => server.Names.Except(_names).Contains("uncapturable");

    public override Task CaptureAsync(CancellationToken cancellationToken)
    {
        _names = server.Names;
        if (_names.Contains("uncapturable"))
        {
            throw new IOException("the disk is full");
        }

        return SaveDataDirectoryAsync([], cancellationToken);
    }

    public override Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        var added = server.Names.Except(_names).ToLookup(name => name.Split('-')[0]);
        foreach (var name in added["row"])
        {
            File.Delete(server.GetPath(name));
            NoteCost($"{name} was deleted", name == "row-large" ? LargeRowTime : TimeSpan.Zero);
        }

        return added["failing"].Any()
            ? throw new IOException("the disk is gone")
            : Task.FromResult(added["schema"].Concat(added["fatal"]).Select(name => $"{name} is new").FirstOrDefault());
    }

    public override Task RestoreAsync(CancellationToken cancellationToken) => server.Names.Contains("fatal")
        ? throw new IOException("the snapshot is gone")
        : base.RestoreAsync(cancellationToken);

    public override Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([.. server.Names.Where(name => name != "invisible")]);
}

/// <summary>The file server with a seeded file, an application that writes a file at each start, and an unrelated server.</summary>
internal sealed class FileSystem(string startScript) : SystemFixture(
    new FileSpec(),
    new ServerSpec("sh", "-c", $"cd \"$0\" && {startScript} && echo up && exec sleep 1000", "{files:directory}")
    {
        Name = "app",
        Readiness = Condition.LogLine("^up$"),
    },
    new ServerSpec("sleep", "1000") { Name = "other" })
{
    public FileSystem()
        : this("touch row-$$")
    {
    }

    public bool VerifyReset { get; init; }

    public FileServer Files => GetServer<FileServer>();

    protected override void ConfigureServices(IServiceCollection services) => services
        .Configure<ArmadilloOptions>(options => options.Retention = Retention.Delete)
        .Configure<TestOptions>(options => (options.VerifyReset, options.FailureBundles) = (VerifyReset, false));

    protected override Task OnStartedAsync(CancellationToken cancellationToken)
    {
        Files.Write("seed");
        return Task.CompletedTask;
    }
}
