using Armadillo.Testing.Commands;

namespace TestRunner.Tests;

public sealed class CpuMeterTests : IDisposable
{
    private readonly Shell _shell = new(Directory.CreateTempSubdirectory("cpu-meter-").FullName);

    public void Dispose() => Directory.Delete(_shell.Directory, recursive: true);

    [Fact]
    public async Task The_time_of_an_orphan_counts_and_the_exit_code_is_that_of_the_command()
    {
        // The system kills the orphan after one second of CPU time, and the command ends once the orphan has been waited for.
        const string Script = """
            (sh -c 'ulimit -t 1; while :; do :; done' & echo $! > pid)
            while kill -0 "$(cat pid)" 2>/dev/null; do sleep 0.1; done
            exit 3
            """;
        var file = Path.Combine(_shell.Directory, "cpu");

        var result = await _shell.RunAsync("dotnet", Checkout.GetTestAssembly("TestRunner"), CpuMeter.Option, file, "sh", "-c", Script);

        Assert.True(result.ExitCode == 3, result.Output);
        Assert.InRange(CpuMeter.Read(file), TimeSpan.FromSeconds(0.9), TimeSpan.MaxValue);
    }
}
