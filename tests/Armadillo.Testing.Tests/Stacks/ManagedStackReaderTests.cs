using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Stacks;
using Armadillo.Testing.Tests.Processes;

namespace Armadillo.Testing.Tests.Stacks;

[Needs("dotnet-dump")]
[System.Runtime.Versioning.SupportedOSPlatform("linux")]
public sealed class ManagedStackReaderTests : IAsyncLifetime
{
    /// <summary>What dotnet-dump prints for a dump that was written during a garbage collection.</summary>
    private const string DuringCollection = """
        OS Thread Id: 0x236a (0)
                Child SP               IP Call Site
        00007FFD9122DF00 00007F35B00819B8 Program.Allocate() [/source/Program.cs @ 5]
        Unable to examine the heap.
        """;

    private readonly Workbench _bench = new(ProcessLauncherKind.Linux);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _bench.Launcher.DisposeAsync();
        Directory.Delete(_bench.Directory, recursive: true);
    }

    [Fact]
    public async Task A_dump_that_was_written_during_a_garbage_collection_is_written_again()
    {
        var (threads, problem) = await ReadAsync("""[ ! -e seen ] || exec dotnet-dump "$@"; touch seen; cat during-collection""");

        Assert.Null(problem);
        var waiting = threads.Where(thread => thread.IsAsync).Select(thread => thread.UserCodeFrame?.Function);
        Assert.Contains("Armadillo.Testing.Misbehaver.Hang.WaitForAnswerAsync", waiting);
    }

    [Theory]
    [InlineData("cat during-collection")]
    [InlineData("[ ! -e seen ] || exit 1; touch seen; cat during-collection")]
    public async Task Without_a_better_dump_the_threads_are_kept_and_the_missing_async_methods_are_explained(string script)
    {
        var (threads, problem) = await ReadAsync(script);

        Assert.Equal("Program.Allocate", Assert.Single(threads).Frames[0].Function);
        Assert.Equal("async methods are not shown, because the garbage collector was running", problem);
    }

    /// <summary>Reads a hanging process with a script in place of dotnet-dump, because no dump can be timed to meet a collection.</summary>
    private async Task<(List<ThreadBacktrace> Threads, string? Problem)> ReadAsync(string script)
    {
        var tool = Path.Combine(_bench.Directory, "tool");
        await File.WriteAllTextAsync(Path.Combine(_bench.Directory, "during-collection"), DuringCollection);
        await File.WriteAllTextAsync(tool, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(tool, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        var process = await _bench.StartAsync(Workbench.MisbehaverPath, "--hang");
        await Workbench.WaitForTextAsync(_bench.OutputPath, "hanging");
        return await new ManagedStackReader(new ToolRunner(_bench.Launcher, TimeProvider.System, _bench.Directory), tool)
            .ReadAsync(null, process.Identity.Pid, TimeSpan.FromMinutes(2), CancellationToken.None);
    }
}
