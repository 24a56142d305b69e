using System.Diagnostics;
using Armadillo.Testing.Stacks;
using Armadillo.Testing.Tests.Processes;

namespace Armadillo.Testing.Tests.Stacks;

/// <summary>A core that cannot be written ends in a clear message, within the timeout, and leaves no partial file.</summary>
[System.Runtime.Versioning.SupportedOSPlatform("linux")]
public sealed class CoreWriterTests : IAsyncLifetime
{
    private readonly Workbench _bench = new(ProcessLauncherKind.Automatic);

    public Task InitializeAsync()
    {
        Directory.CreateDirectory(Path.Combine(_bench.Directory, "log"));
        return Task.CompletedTask;
    }

    public Task DisposeAsync() => _bench.CloseAsync();

    [Fact]
    public async Task A_missing_gdb_is_reported()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => WriteAsync("no-such-gdb", TimeSpan.FromMinutes(1)));

        Assert.StartsWith("No core of sleeper can be written, because gdb was not found.", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_hanging_gdb_times_out()
    {
        var failure = await Assert.ThrowsAsync<TimeoutException>(() => WriteAsync(WriteScript("exec sleep 1000"), TimeSpan.FromMilliseconds(100)));

        Assert.Equal("gdb did not complete the core of sleeper within 0.1 s.", failure.Message);
    }

    [Fact]
    [Needs("gdb")]
    public async Task A_full_disk_is_reported_and_leaves_no_partial_file()
    {
        // A file size limit simulates the full disk: gdb gets the same kind of error from the same call.
        var gdb = WriteScript("trap '' XFSZ; ulimit -f 8; exec gdb \"$@\"");

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => WriteAsync(gdb, TimeSpan.FromMinutes(1)));

        Assert.Contains("File too large", failure.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFiles(_bench.Directory, "core*"));
    }

    [Theory]
    [InlineData("zstd", ".zst")]
    [InlineData("xz", ".xz")]
    [Needs("gdb", "xz", "zstd")]
    public async Task Compressed_core_files_of_systemd_are_read(string program, string ending)
    {
        var core = await WriteAsync("gdb", TimeSpan.FromMinutes(1));
        var pid = CoreFile.TryRead(core)!.Pid;
        using (var compress = Process.Start(program, ["-q", core]))
        {
            await compress.WaitForExitAsync();
        }

        File.Move(core + ending, core + ".kept" + ending);
        var runner = new ToolRunner(_bench.Launcher, TimeProvider.System, _bench.Directory);
        var found = await CompressedCore.DecompressAsync(
            runner, core + ".kept" + ending, pid, new(_bench.Directory), TimeSpan.FromMinutes(1), Workbench.TimeoutToken);

        Assert.Null(found.Problem);
        Assert.Equal(pid, CoreFile.TryRead(found.Path!)?.Pid);
    }

    private async Task<string> WriteAsync(string gdb, TimeSpan timeout)
    {
        var process = await _bench.StartAsync("/bin/sleep", "1000");
        return await new CoreWriter(_bench.Launcher, TimeProvider.System, gdb)
            .WriteAsync("sleeper", process.Identity.Pid, new(_bench.Directory), timeout, Workbench.TimeoutToken);
    }

    private string WriteScript(string script)
    {
        var path = Path.Combine(_bench.Directory, "debugger");
        File.WriteAllText(path, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return path;
    }
}
