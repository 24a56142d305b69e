using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Tool.Managing;

namespace Armadillo.Testing.Tool.Tests;

public sealed partial class CommandTests
{
    [Fact]
    public async Task Timestamps_tell_when_each_line_was_written()
    {
        var trigger = Path.Combine(_root, "trigger");
        var beforeStart = GetTimeInWholeMilliseconds();
        await StartShellAsync($"echo up; until [ -e {trigger} ]; do sleep 0.05; done; echo late >&2; exec sleep 1000");
        var afterStart = TimeProvider.System.GetUtcNow();

        using var follower = Start(ToolPath, "logs", "shell", "--timestamps", "--follow");
        try
        {
            var first = await ReadLineAsync(follower);
            var beforeTrigger = GetTimeInWholeMilliseconds();
            await File.WriteAllTextAsync(trigger, "");
            var second = await ReadLineAsync(follower);

            Assert.InRange(ParseTime(first, "up"), beforeStart, afterStart);
            Assert.InRange(ParseTime(second, "late"), beforeTrigger, TimeProvider.System.GetUtcNow());
            Assert.Equal($"{first}\n{second}\n", (await RunAsync("logs", "shell", "--timestamps")).Output);
            Assert.Equal($"{second}\n", (await RunAsync("logs", "shell", "--timestamps", "--lines", "1")).Output);
            Assert.Equal($"{second}\n", (await RunAsync("logs", "shell", "--timestamps", "--err")).Output);
            Assert.Equal("up\nlate\n", (await RunAsync("logs", "shell")).Output);
        }
        finally
        {
            follower.Kill();
            await follower.WaitForExitAsync();
        }
    }

    [Fact]
    public async Task Following_without_old_lines_prints_the_new_ones()
    {
        await StartShellAsync("echo up; while :; do echo tick; sleep 0.1; done");

        using var follower = Start(ToolPath, "logs", "shell", "--follow", "--lines", "0");
        try
        {
            Assert.Equal("tick", await ReadLineAsync(follower));
        }
        finally
        {
            follower.Kill();
            await follower.WaitForExitAsync();
        }
    }

    [Theory]
    [InlineData("""{ "at": 1500.25, "instance": "db", "text": "up" }""", "2026-01-02T02:04:06.500Z up")]
    [InlineData("""{ "at": 1500.25, "instance": "db", "text": "up", "isTimeUnknown": true }""", "(time unknown)           up")]
    public void A_timestamp_is_in_UTC_or_marked_as_unknown(string json, string expected)
    {
        var line = JsonSerializer.Deserialize(json, BundleJson.Default.BundleLogLine)!;

        Assert.Equal(expected, LogTimestamps.Prefix(line, new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.FromHours(1))));
    }

    private async Task StartShellAsync(string script)
    {
        await File.WriteAllTextAsync(
            Spec, $$"""{ "name": "shell", "program": "sh", "arguments": ["-c", "{{script}}"], "readyLogLine": "^up$" }""");
        var up = await RunAsync("up", Spec, "--detach");
        Assert.Equal((0, ""), (up.ExitCode, up.Error));
    }

    private static async Task<string> ReadLineAsync(Process process) =>
        await process.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(2)) ?? await process.StandardError.ReadToEndAsync();

    private static DateTimeOffset GetTimeInWholeMilliseconds() =>
        DateTimeOffset.FromUnixTimeMilliseconds(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds());

    private static DateTimeOffset ParseTime(string line, string expectedText)
    {
        Assert.Matches($@"^\d{{4}}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{{3}}Z {expectedText}$", line);
        return DateTimeOffset.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture);
    }
}
