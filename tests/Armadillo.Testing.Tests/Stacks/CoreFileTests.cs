using Armadillo.Testing.Stacks;
using Armadillo.Testing.Tests.Processes;

namespace Armadillo.Testing.Tests.Stacks;

/// <summary>Core files are often sparse, and too large to copy in a reasonable time.</summary>
public sealed class CoreFileTests : IAsyncLifetime
{
    private const long ManyGigabytes = 20L << 30;
    private readonly Workbench _bench = new(ProcessLauncherKind.Automatic);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _bench.CloseAsync();

    [Fact]
    [Needs("gdb")]
    public async Task Holes_in_core_files_do_not_count_toward_the_size_limit()
    {
        var older = await WriteCoreDumpAsync("older", ManyGigabytes);
        var newest = await WriteCoreDumpAsync("newest", ManyGigabytes);

        CoreDumpRetention.Apply(_bench.Directory, newest, limit: 1L << 30);
        Assert.True(File.Exists(older));

        CoreDumpRetention.Apply(_bench.Directory, newest, limit: 1);
        Assert.False(File.Exists(older));
        Assert.True(File.Exists(newest));
    }

    [Fact]
    public void A_core_file_on_another_disk_is_not_copied()
    {
        var disk = Directory.CreateDirectory($"/dev/shm/armadillo-{Guid.NewGuid():N}").FullName;
        try
        {
            var core = Path.Combine(disk, "core");
            File.WriteAllText(core, "as large as it likes");

            Assert.Equal(core, CoreFinder.MoveCore(core, disk, _bench.Directory, 42));
            Assert.Empty(Directory.EnumerateFiles(_bench.Directory));
        }
        finally
        {
            Directory.Delete(disk, recursive: true);
        }
    }

    /// <summary>Writes a real core file and extends it without using disk space.</summary>
    private async Task<string> WriteCoreDumpAsync(string topology, long length)
    {
        var workspace = new WorkspaceRoot(_bench.Directory, Retention.Keep, maxKept: 20, TimeProvider.System).Create(topology);
        var directories = workspace.CreateInstanceDirectories("server");
        workspace.DeleteUnlessKept();
        var process = await _bench.StartAsync("/bin/sleep", "1000");
        var core = await new CoreWriter(_bench.Launcher, TimeProvider.System).WriteAsync("sleeper", process.Identity.Pid, directories, TimeSpan.FromMinutes(1), Workbench.TimeoutToken);
        using var file = File.OpenWrite(core);
        file.SetLength(length);
        return core;
    }
}
