using System.Diagnostics;
using System.Runtime.Versioning;
using Armadillo.Testing.Tests.Time;

namespace Armadillo.Testing.Tests.Workspaces;

[SupportedOSPlatform("linux")]
public sealed class WorkspaceTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-tests-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void A_workspace_is_private_and_has_three_directories_for_each_instance()
    {
        var workspace = CreateRoot(Retention.DeleteWhenClean).Create("a/b");
        var directories = workspace.CreateInstanceDirectories("one");

        Assert.Equal(_root, Path.GetDirectoryName(workspace.Directory));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(workspace.Directory));
        Assert.All([directories.Data, directories.Temporary, directories.Log], d => Assert.True(Directory.Exists(d)));
    }

    [Fact]
    public void A_workspace_with_many_files_is_deleted_without_following_its_links()
    {
        var foreign = Directory.CreateDirectory(Path.Combine(_root, "foreign")).FullName;
        File.WriteAllText(Path.Combine(foreign, "kept"), "");
        var workspace = CreateRoot(Retention.DeleteWhenClean).Create("t");
        var data = workspace.CreateInstanceDirectories("one").Data;
        Enumerable.Range(0, 500).ToList().ForEach(number => File.WriteAllText(Path.Combine(data, $"{number}"), ""));
        Directory.CreateSymbolicLink(Path.Combine(data, "directory"), foreign);
        Directory.CreateSymbolicLink(Path.Combine(workspace.Directory, "instance"), foreign);
        File.CreateSymbolicLink(Path.Combine(data, "file"), Path.Combine(foreign, "kept"));

        workspace.DeleteUnlessKept();

        Assert.False(Directory.Exists(workspace.Directory));
        Assert.True(File.Exists(Path.Combine(foreign, "kept")));
    }

    [Theory]
    [InlineData(Retention.DeleteWhenClean, false, true)]
    [InlineData(Retention.DeleteWhenClean, true, false)]
    [InlineData(Retention.Keep, false, false)]
    [InlineData(Retention.Delete, true, true)]
    public void Retention_and_keep_reason_decide_whether_a_workspace_is_deleted(Retention retention, bool reason, bool deleted)
    {
        var workspace = CreateRoot(retention).Create("t");
        if (reason)
        {
            workspace.Keep("one crashed");
            workspace.Keep("a later reason");
        }

        Assert.Equal(deleted, workspace.DeleteUnlessKept());
        Assert.Equal(!deleted, Directory.Exists(workspace.Directory));
        if (reason && !deleted)
        {
            Assert.Equal("one crashed", workspace.KeepReason);
        }
    }

    /// <summary>Root may delete everything; this needs the mend only for other users.</summary>
    [Fact]
    public void Directories_without_write_permission_are_deleted_too()
    {
        var workspace = CreateRoot(Retention.DeleteWhenClean).Create("t");
        var directory = Directory.CreateDirectory(Path.Combine(workspace.CreateInstanceDirectories("one").Data, "module", "cache"));
        File.WriteAllText(Path.Combine(directory.FullName, "file"), "");
        directory.UnixFileMode = UnixFileMode.None;
        directory.Parent!.UnixFileMode = UnixFileMode.UserRead | UnixFileMode.UserExecute;

        Assert.True(workspace.DeleteUnlessKept());
        Assert.False(Directory.Exists(workspace.Directory));
    }

    [Fact]
    public void Releasing_twice_is_harmless()
    {
        var workspace = CreateRoot(Retention.DeleteWhenClean).Create("t");

        Assert.True(workspace.DeleteUnlessKept());
        Assert.True(workspace.DeleteUnlessKept());
    }

    [Fact]
    public void Only_workspaces_abandoned_by_a_dead_host_are_deleted()
    {
        var mine = CreateRoot(Retention.DeleteWhenClean).Create("mine").Directory;
        var (dead, kept, otherMachine, broken, foreign) = (CreateDirectory("armadillo-dead"), CreateDirectory("armadillo-kept"), CreateDirectory("armadillo-rebooted"), CreateDirectory("armadillo-broken"), CreateDirectory("other"));
        var bootIdLine = File.ReadAllText("/proc/sys/kernel/random/boot_id");
        File.WriteAllText(Path.Combine(dead, ".owner"), bootIdLine);
        File.WriteAllText(Path.Combine(kept, ".owner"), $"{bootIdLine}kept: one crashed\n");
        File.WriteAllText(Path.Combine(otherMachine, ".owner"), $"{Guid.NewGuid()}\n");
        File.WriteAllText(Path.Combine(broken, ".owner"), "");
        File.WriteAllText(Path.Combine(foreign, ".owner"), bootIdLine);
        var unowned = CreateDirectory("armadillo-unowned");

        var next = CreateRoot(Retention.DeleteWhenClean).Create("next").Directory;

        Assert.False(Directory.Exists(dead));
        Assert.All([mine, kept, otherMachine, broken, foreign, unowned, next], d => Assert.True(Directory.Exists(d), d));
    }

    [Fact]
    public async Task A_workspace_in_use_in_another_container_is_not_deleted()
    {
        // The lock alone shows that it is in use, whatever the file contains.
        var used = CreateRoot(Retention.DeleteWhenClean).Create("used");
        using var rewriting = Process.Start("/bin/sh", ["-c", "echo 2147480000 17 > \"$0\"", Path.Combine(used.Directory, ".owner")]);
        await rewriting.WaitForExitAsync();

        _ = CreateRoot(Retention.DeleteWhenClean).Create("next");

        Assert.True(Directory.Exists(used.Directory));
    }

    [Fact]
    public async Task The_workspace_of_a_killed_host_is_deleted()
    {
        var left = CreateDirectory("armadillo-left");
        var owner = Path.Combine(left, ".owner");
        File.WriteAllText(owner, File.ReadAllText("/proc/sys/kernel/random/boot_id"));
        using var host = Process.Start(new ProcessStartInfo("flock", ["--exclusive", owner, "sh", "-c", "echo locked; exec sleep 1000"]) { RedirectStandardOutput = true })!;
        Assert.Equal("locked", await host.StandardOutput.ReadLineAsync());
        _ = CreateRoot(Retention.DeleteWhenClean).Create("first");
        Assert.True(Directory.Exists(left));

        host.Kill(entireProcessTree: true);
        await host.WaitForExitAsync();
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (Directory.Exists(left))
        {
            _ = CreateRoot(Retention.DeleteWhenClean).Create("next");
            timeout.Token.ThrowIfCancellationRequested();
        }
    }

    [Fact]
    public void A_kept_workspace_is_not_deleted_as_abandoned()
    {
        var workspace = CreateRoot(Retention.DeleteWhenClean).Create("t");
        workspace.Keep("one\ncrashed");
        Assert.False(workspace.DeleteUnlessKept());
        Assert.Equal("kept: one crashed", File.ReadAllLines(Path.Combine(workspace.Directory, ".owner"))[1]);

        _ = CreateRoot(Retention.DeleteWhenClean).Create("next");

        Assert.True(Directory.Exists(workspace.Directory));
    }

    [Fact]
    public void A_root_that_is_not_a_directory_is_reported_with_a_hint()
    {
        var file = Path.Combine(_root, "file");
        File.WriteAllText(file, "");

        var refusal = Assert.Throws<WorkspaceException>(() => new WorkspaceRoot(file, Retention.Keep, maxKept: 20, new ManualTime()).Create("t"));

        Assert.Contains($"No workspace can be made in '{file}'", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("RootDirectory", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_oldest_kept_workspaces_are_deleted_beyond_the_limit_unless_in_use()
    {
        var kept = new List<string>();
        for (var age = 5; age > 0; age--)
        {
            var workspace = CreateRoot(Retention.Keep).Create("t");
            workspace.DeleteUnlessKept();
            File.SetLastWriteTimeUtc(Path.Combine(workspace.Directory, ".owner"), DateTime.UtcNow.AddDays(-age));
            kept.Add(workspace.Directory);
        }

        var startInfo = new ProcessStartInfo("cat") { WorkingDirectory = kept[0], RedirectStandardInput = true, RedirectStandardOutput = true };
        using var server = Process.Start(startInfo)!;
        await server.StandardInput.WriteLineAsync("up");
        await server.StandardInput.FlushAsync();
        Assert.Equal("up", await server.StandardOutput.ReadLineAsync());

        _ = new WorkspaceRoot(_root, Retention.Keep, maxKept: 2, new ManualTime()).Create("next");

        Assert.Equal([true, false, false, true, true], kept.Select(Directory.Exists));
        server.StandardInput.Close();
        await server.WaitForExitAsync();
    }

    private WorkspaceRoot CreateRoot(Retention retention) => new(_root, retention, maxKept: 20, new ManualTime());

    private string CreateDirectory(string name) =>
        Directory.CreateDirectory(Path.Combine(_root, $"{name}-20200101-000000-abcdef")).FullName;
}
