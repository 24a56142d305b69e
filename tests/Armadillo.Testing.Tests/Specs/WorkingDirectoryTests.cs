namespace Armadillo.Testing.Tests.Specs;

public sealed class WorkingDirectoryTests
{
    [Fact]
    public async Task A_server_runs_in_its_working_directory_and_a_relative_executable_is_found_there()
    {
        var directory = Directory.CreateTempSubdirectory("site-").FullName;
        File.CreateSymbolicLink(Path.Combine(directory, "start"), "/bin/sh");
        await File.WriteAllTextAsync(Path.Combine(directory, "server.sh"), "echo running; exec sleep 1000");
        await using var container = new TestServiceContainer();

        await using (var topology = await container.Starter.StartAsync(
            new ServerSpec("./start", "server.sh") { WorkingDirectory = directory, Readiness = Condition.LogLine("running") }))
        {
            Assert.Equal(InstanceState.Running, topology["start"].State);
        }

        Assert.Equal(2, Directory.GetFileSystemEntries(directory).Length);
        Directory.Delete(directory, recursive: true);
    }

    [Fact]
    public void A_relative_directory_is_found_in_the_test_project_and_a_missing_one_is_an_error()
    {
        var spec = new ServerSpec("node", "worker.js") { WorkingDirectory = "Specs" };

        Assert.True(File.Exists(Path.Combine(spec.ToInstanceSpec().WorkingDirectory!, $"{nameof(WorkingDirectoryTests)}.cs")));
        var failure = Assert.Throws<SpecException>(() => (spec with { WorkingDirectory = "nowhere" }).ToInstanceSpec());
        var firstPlace = Path.Combine(AppContext.BaseDirectory, "nowhere");
        Assert.Contains($"no directory '{firstPlace}' or '", failure.Message, StringComparison.Ordinal);
    }
}
