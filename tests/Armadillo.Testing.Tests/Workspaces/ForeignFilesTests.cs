using System.Diagnostics;
using System.IO.Compression;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Stacks;
using Armadillo.Testing.Tests.Programs;

namespace Armadillo.Testing.Tests.Workspaces;

/// <summary>The directories of the library also hold files of the user, which look like its own and must not change.</summary>
[SupportedOSPlatform("linux")]
public sealed class ForeignFilesTests : IAsyncLifetime
{
    private static readonly DateTime _longAgo = new(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private static readonly string _bootId = File.ReadAllText("/proc/sys/kernel/random/boot_id");

    private readonly TestServiceContainer _container = TestServiceContainer.WithStacks();
    private readonly List<string> _foreign = [];

    private string Root => _container.Root;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Overlapping_and_killed_hosts_delete_only_their_own_directories(int seed)
    {
        var random = new Random(seed);
        var kept = CreateWorkspace(maxKept: 20);
        kept.DeleteUnlessKept();
        var saved = await CopyAsync(kept.Directory, Path.Combine("saved", Path.GetFileName(kept.Directory)));
        await CopyAsync(kept.Directory, "armadillo-saved");
        await CopyAsync(kept.Directory, Path.GetFileName(kept.Directory) + ".bak");
        Directory.CreateSymbolicLink(AddForeign("armadillo-link-20200101-000000-abcdef"), saved);
        WriteForeign("armadillo-unmarked-20200101-000000-abcdef/server/data/orders");
        WriteForeign("armadillo-notes/.owner", "Maria\nkept: for the audit\n");
        WriteForeign("armadillo-snapshot/.owner", _bootId);
        var before = ListForeign();

        List<Workspace> running = [];
        for (var step = 0; step < 30; step++)
        {
            var workspace = CreateWorkspace(maxKept: random.Next(3));
            Directory.CreateSymbolicLink(Path.Combine(workspace.Directory, "link"), saved);
            running.Add(workspace);
            while (running.Count > 0 && random.Next(2) == 0)
            {
                var ending = running[random.Next(running.Count)];
                running.Remove(ending);
                ending.DeleteUnlessKept();
                if (random.Next(2) == 0)
                {
                    // What a killed host leaves: the owner file of a running one, without its lock.
                    var owner = Path.Combine(ending.Directory, ".owner");
                    File.Delete(owner);
                    File.WriteAllText(owner, _bootId);
                }
            }

            Assert.All(running, other => Assert.True(Directory.Exists(other.Directory), other.Directory));
            Assert.Equal(before, ListForeign());
        }

        running.ForEach(workspace => workspace.DeleteUnlessKept());

        // A child process that another test is starting can hold a released lock for a moment.
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (Directory.GetDirectories(Root, "armadillo-own-*").Except(_foreign).Any())
        {
            timeout.Token.ThrowIfCancellationRequested();
            new WorkspaceRoot(Root, Retention.Delete, maxKept: 0, TimeProvider.System).Create("last").DeleteUnlessKept();
        }

        Assert.Equal(before, ListForeign());
    }

    [Fact]
    [Needs("g++")]
    public async Task The_limit_for_core_files_applies_only_to_those_of_topologies()
    {
        var own = await CrashAsync(Shells.Shell("crasher", "") with { Program = Crasher.Build(), Arguments = _ => ["abort"] });
        var saved = Path.GetDirectoryName(WriteForeign("armadillo-bug/saved/notes"))!;
        File.Copy(own.CoreFile!, Path.Combine(saved, "core.42"));
        Directory.CreateSymbolicLink(Path.Combine(Path.GetDirectoryName(Path.GetDirectoryName(own.CoreFile))!, "link"), saved);

        CoreDumpRetention.Apply(Root, newest: "another", limit: 1);

        Assert.False(File.Exists(own.CoreFile));
        Assert.True(File.Exists(Path.Combine(saved, "core.42")));
    }

    [Fact]
    [Needs("g++")]
    public async Task A_core_file_that_may_be_of_another_process_stays_in_a_working_directory_of_the_user()
    {
        var project = Path.GetDirectoryName(WriteForeign("project/notes"))!;

        var report = await CrashAsync(Shells.Shell("parent", $"{Crasher.Build()} abort; exit 1") with { WorkingDirectory = project });

        Assert.Equal(Assert.Single(Directory.GetFiles(project, "core*")), report.CoreFile);
    }

    [Fact]
    public async Task Only_bundles_that_have_the_name_we_gave_them_are_deleted_or_replaced()
    {
        await using var topology = await _container.Starter.StartAsync(Shells.Topology(Shells.Shell("server", "exec sleep 1000")));
        var bundles = Directory.CreateDirectory(Path.Combine(Root, "bundles")).FullName;
        for (var number = 0; number < 52; number++)
        {
            FailureBundle.Write(GetPath($"old{number}"), topology, $"old{number}", failure: null, []);
            File.SetLastWriteTimeUtc(GetPath($"old{number}"), _longAgo.AddDays(1 + number));
        }

        File.Copy(GetPath("old0"), AddForeign(GetPath("important")));
        File.Copy(GetPath("old0"), AddForeign(GetPath("old0").Replace(".failure", "-copy.failure", StringComparison.Ordinal)));
        File.WriteAllText(AddForeign(GetPath("new")), "not an archive");
        File.WriteAllText(AddForeign(GetPath("empty")), "");
        await ZipFile.CreateFromDirectoryAsync(Path.GetDirectoryName(WriteForeign("site/index.html"))!, AddForeign(GetPath("site")));
        _foreign.FindAll(File.Exists).ForEach(path => File.SetLastWriteTimeUtc(path, _longAgo));
        var before = ListForeign();

        var path = BundlePaths.Prepare(bundles, "new", topology.Name);

        Assert.Equal(before, ListForeign());
        Assert.NotEqual(GetPath("new"), path);
        Assert.Equal([0, 1, 2], Enumerable.Range(0, 52).Where(number => !File.Exists(GetPath($"old{number}"))));
        Assert.Equal(GetPath("old9"), BundlePaths.Prepare(bundles, "old9", topology.Name));

        string GetPath(string test) => Path.Combine(bundles, $"{test}-{topology.Name}.failure.zip");
    }

    [Fact]
    public async Task A_data_directory_that_is_a_link_to_a_folder_of_the_user_is_not_emptied()
    {
        var folder = Path.GetDirectoryName(WriteForeign("dataset/orders"))!;
        var before = ListForeign();
        await using var topology = await _container.Starter.StartAsync(Shells.Topology(Shells.Shell("server", "exec sleep 1000")));
        var server = topology.Instances[0];
        var snapshot = new DataDirectorySnapshot(server, Path.Combine(topology.Workspace.Directory, "snapshot"));
        await snapshot.SaveAsync([], CancellationToken.None);
        Directory.Delete(server.Directories.Data);
        Directory.CreateSymbolicLink(server.Directories.Data, folder);

        Exception[] refusals =
        [
            await Assert.ThrowsAsync<InvalidOperationException>(() => snapshot.RestoreAsync(CancellationToken.None)),
            await Assert.ThrowsAsync<InvalidOperationException>(() => snapshot.RestartEmptyAsync(CancellationToken.None)),
        ];

        Assert.All(refusals, refusal => Assert.Contains($"it is a symbolic link to '{folder}'", refusal.Message, StringComparison.Ordinal));
        Assert.Equal(before, ListForeign());
    }

    [Fact]
    public async Task The_files_of_a_spec_do_not_replace_one_outside_of_the_topology()
    {
        var file = WriteForeign("etc/server.conf");
        var before = ListForeign();
        var spec = new ServerSpec("sleep", "1000") { Files = new Dictionary<string, string> { [file] = "port {port}" } };

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => _container.Starter.StartAsync(spec));

        Assert.Contains($"would replace '{file}'", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(before, ListForeign());
    }

    private async Task<CrashReport> CrashAsync(InstanceSpec spec)
    {
        var topology = Shells.Topology(spec with { Readiness = Condition.LogLine("never printed") });
        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => _container.Starter.StartAsync(topology));
        return Assert.IsType<InstanceCrashedException>(failure.Problems[0]).Report;
    }

    /// <summary>Creates a directory as a new test host does, which first deletes those of earlier hosts.</summary>
    private Workspace CreateWorkspace(int maxKept)
    {
        var workspace = new WorkspaceRoot(Root, Retention.Keep, maxKept, TimeProvider.System).Create("own");
        File.WriteAllText(Path.Combine(workspace.CreateInstanceDirectories("server").Data, "orders"), "three");
        return workspace;
    }

    private async Task<string> CopyAsync(string source, string name)
    {
        var target = Directory.CreateDirectory(AddForeign(name)).FullName;
        using var copy = Process.Start("cp", ["-a", $"{source}/.", target]);
        await copy.WaitForExitAsync();
        return target;
    }

    private string AddForeign(string name)
    {
        _foreign.Add(Path.Combine(Root, name));
        return _foreign[^1];
    }

    private string WriteForeign(string name, string text = "of the user")
    {
        AddForeign(name.Split('/')[0]);
        var path = Path.Combine(Root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }

    private List<string> ListForeign() => [.. _foreign.SelectMany(List)];

    private static IEnumerable<string> List(string path)
    {
        if (Directory.Exists(path))
        {
            return [path, .. Directory.GetFileSystemEntries(path).Order(StringComparer.Ordinal).SelectMany(List)];
        }

        // An owner file cannot be read while a lock on it lingers.
        var hash = File.Exists(path) && Path.GetFileName(path) != ".owner" ? SHA256.HashData(File.ReadAllBytes(path)) : [];
        return [$"{path} {File.Exists(path)} {Convert.ToHexString(hash)}"];
    }
}
