using Armadillo.Testing.Commands;

namespace TestRunner.Tests;

public sealed class CpuMeterTests : IDisposable
{
    private readonly Shell _shell = new(Directory.CreateTempSubdirectory("cpu-meter-").FullName);

    public void Dispose() => Directory.Delete(_shell.Directory, recursive: true);

    [Fact]
    public async Task The_time_of_an_orphan_counts_and_the_exit_code_is_that_of_the_command()
    {
        // The orphan ends after 100 ticks of CPU time, which is one second, and the command once the orphan has been waited for.
        // A limit would not do: the system enforces it by sampling, which can be ahead of the time that it reports.
        const string Script = """
            (sh -c 'until read s < /proc/$$/stat; set -- $s; [ $((${14} + ${15})) -ge 100 ]; do :; done' & echo $! > pid)
            while kill -0 "$(cat pid)" 2>/dev/null; do sleep 0.1; done
            exit 3
            """;
        var file = Path.Combine(_shell.Directory, "cpu");

        var result = await _shell.RunAsync("dotnet", Checkout.GetTestAssembly("TestRunner"), CpuMeter.Option, file, "sh", "-c", Script);

        Assert.True(result.ExitCode == 3, result.Output);
        Assert.InRange(CpuMeter.Read(file), TimeSpan.FromSeconds(0.9), TimeSpan.MaxValue);
    }
}
