using System.Text;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Tests.Processes;

public sealed class ProcStatTests
{
    [Theory]
    [InlineData("sleep")]
    [InlineData("a b")]
    [InlineData(") R 1 (")]
    [InlineData("")]
    public void A_process_is_read_whatever_its_name(string name)
    {
        var line = $"42 ({name}) T 7 8 9 0 -1 4194560 1 2 3 4 5 6 7 8 20 5 1 0 123456 999 1";
        Assert.True(ProcStat.TryParse(Encoding.ASCII.GetBytes(line), 42, out var stat));
        var expected = new ProcStat(42, 7, 9, 'T', 5, 1, 123456)
        {
            ProcessorTime = TimeSpan.FromMilliseconds(260),
            OwnProcessorTime = TimeSpan.FromMilliseconds(110),
        };
        Assert.Equal(expected, stat);
        Assert.True(stat.IsAlive);
    }

    [Theory]
    [InlineData("")]
    [InlineData("42 (sleep)")]
    [InlineData("42 (sleep) T 7 8")]
    public void A_truncated_line_is_rejected(string line) =>
        Assert.False(ProcStat.TryParse(Encoding.ASCII.GetBytes(line), 42, out _));

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public void A_process_whose_main_thread_has_ended_is_alive_while_others_run(int threads, bool isAlive)
    {
        Assert.True(ProcStat.TryParse(Encoding.ASCII.GetBytes($"42 (server) Z 7 8 9 0 -1 4194560 1 2 3 4 5 6 7 8 20 5 {threads} 0 123456 999 1"), 42, out var stat));
        Assert.Equal(isAlive, stat.IsAlive);
    }

    [Fact]
    public void This_process_is_found_below_its_parent()
    {
        Assert.True(ProcStat.TryRead(Environment.ProcessId, out var self));
        Assert.True(ProcStat.IsRunning(self.Pid, self.StartTicks));
        Assert.False(ProcStat.IsRunning(self.Pid, self.StartTicks + 1));
        Assert.Contains(ProcessSnapshot.Take().GetDescendants(self.ParentPid), process => process.Pid == self.Pid);
    }
}
