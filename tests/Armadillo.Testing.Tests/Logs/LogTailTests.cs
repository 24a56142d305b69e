using System.Text;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Logs;
using Armadillo.Testing.Misbehaver;
using Armadillo.Testing.Tests.Time;

namespace Armadillo.Testing.Tests.Logs;

public sealed class LogTailTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("armadillo-tests-").FullName;
    private readonly string _path;
    private readonly InstanceLog _log;
    private readonly LogTail _tail;

    public LogTailTests()
    {
        _path = Path.Combine(_directory, "stdout.log");
        _log = new InstanceLog(_path, Path.Combine(_directory, "stderr.log"), capacity: 100);
        _tail = new LogTail(_path, LogSource.Output, _log, new ManualTime());
    }

    public void Dispose()
    {
        _tail.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public void A_line_is_read_after_its_line_break_was_written()
    {
        Write("first\nsec");
        Assert.Equal(["first"], Drain());
        Write("ond\n\nthird");
        Assert.Equal(["first", "second", ""], Drain());
        Assert.Equal(["first", "second", "", "third"], Drain(final: true));
        Assert.Equal(4, Drain(final: true).Count);
    }

    [Fact]
    public void Only_lines_that_were_complete_before_the_file_was_followed_are_backlog()
    {
        Write("old\nbeg");
        using var lateTail = new LogTail(_path, LogSource.Output, _log, new ManualTime());
        Write("un\nnew\n");

        Assert.True(lateTail.TryReadToEnd());

        Assert.Equal([("old", true), ("begun", false), ("new", false)], _log.Tail(10).Select(line => (line.Text, line.IsBacklog)));
    }

    [Fact]
    public void A_carriage_return_ends_a_line_with_or_without_a_line_feed()
    {
        Write("one\r\ntwo\r");
        Assert.Equal(["one", "two"], Drain());
        Write("\n10%\r100%\r\n\n");

        Assert.Equal(["one", "two", "10%", "100%", ""], Drain());
    }

    [Theory]
    [InlineData("\e[32minfo\e[39m: \e[1;38;5;12mready\e[0m", "info: ready")]
    [InlineData("\e]0;title\aready\e]8;;http://127.0.0.1/\e\\link\e]8;;\e\\", "readylink")]
    [InlineData("\e(B\e[m\e[2K\e[1Gready\e7\e[", "ready")]
    public void Colours_titles_and_links_are_not_part_of_a_line(string written, string expected)
    {
        Write(written + "\n");

        Assert.Equal([expected], Drain());
        Assert.Equal([expected], _log.ReadSinceLaunch().Select(line => line.Text));
        Assert.Equal([expected], new LogScanner([expected]).Scan(_path, 0, maxLines: 1));
    }

    [Fact]
    public void A_subscriber_receives_long_lines_as_a_whole()
    {
        var received = new List<string>();
        using var subscription = _log.Listen(line => received.Add(line.Text));
        var line = new string('x', 200_000) + " ready";
        Write(line + "\n");
        Drain();

        Assert.Equal([line], received);
    }

    [Fact]
    public void A_character_that_is_written_in_pieces_is_read_as_one()
    {
        foreach (var piece in Encoding.UTF8.GetBytes("größe 🦔\n"))
        {
            WriteBytes([piece]);
            Drain();
        }

        Assert.Equal(["größe 🦔"], Drain());
    }

    [Fact]
    public void Invalid_UTF8_is_replaced()
    {
        WriteBytes([0xff, 0xfe, (byte)'a', (byte)'\n', 0, (byte)'\n']);

        Assert.Equal(["\uFFFD\uFFFDa", "\0"], Drain());
    }

    [Fact]
    public void An_overlong_line_is_truncated_and_the_next_one_is_complete()
    {
        Write(new string('x', 200_000) + "\nnext\n");

        var lines = Drain();
        Assert.Equal([16 * 1024, 4], lines.Select(l => l.Length));
        Assert.Equal("next", lines[1]);
    }

    [Fact]
    public void A_burst_of_ten_megabytes_leaves_only_the_last_lines()
    {
        Write(CreateBurst());

        var lines = Drain();

        Assert.Equal(100, lines.Count);
        Assert.Equal(Enumerable.Range(BurstLineCount - 100, 100).Select(CreateLine), lines);
    }

    [Fact]
    public void A_subscriber_receives_every_line_of_a_burst()
    {
        var seen = 0;
        var wrong = 0;
        var subscription = _log.Subscribe(line => wrong += line.Text == CreateLine(seen++) ? 0 : 1);
        Write(CreateBurst());

        Drain();
        subscription.Dispose();

        Assert.Equal((BurstLineCount, 0), (seen, wrong));
    }

    [Fact]
    public void Lines_of_an_earlier_launch_are_skipped()
    {
        Write("old\n");
        using var later = new LogTail(_path, LogSource.Output, _log, new ManualTime()) { StartAtEnd = true };
        _log.MarkLaunch();
        Write("new\n");
        _ = later.TryReadToEnd();

        Assert.Equal(["new"], _log.Tail(10).Select(l => l.Text));
        Assert.Equal(["new"], _log.ReadSinceLaunch().Select(l => l.Text));
    }

    [Theory]
    [InlineData("\n")]
    [InlineData("\r")]
    [InlineData("\r\n")]
    public void A_slice_has_only_the_last_of_very_many_lines(string lineBreak)
    {
        Write(string.Concat(Enumerable.Repeat(lineBreak, 300_000)) + "last");

        var slice = _log.ReadOriginalSince(default, maxBytes: 1 << 20);

        Assert.Equal((100_000, "last", 200_001L * lineBreak.Length), (slice.Lines.Count, slice.Lines[^1].Text, slice.SkippedBytes));
    }

    [Fact]
    public void A_read_of_the_file_ends_although_the_server_keeps_writing()
    {
        Write("one\ntwo\n");
        var lines = new List<string>();

        foreach (var line in _log.ReadSinceLaunch().Take(10))
        {
            lines.Add(line.Text);
            Write("more\n");
        }

        Assert.Equal(["one", "two"], lines);
    }

    [Fact]
    public void A_disposed_subscription_receives_no_more_lines()
    {
        var received = new List<string>();
        var subscription = _log.Subscribe(line => received.Add(line.Text));
        Write("one\n");
        Drain();
        subscription.Dispose();
        Write("two\n");
        Drain();

        Assert.Equal(["one"], received);
    }

    private const int BurstLineCount = 160_000;

    private static string CreateLine(int number) => $"line {number} ".PadRight(63, '.');

    private static string CreateBurst() => string.Concat(Enumerable.Range(0, BurstLineCount).Select(n => CreateLine(n) + "\n"));

    private void Write(string text) => WriteBytes(Encoding.UTF8.GetBytes(text));

    private void WriteBytes(byte[] bytes)
    {
        using var file = new FileStream(_path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite);
        file.Write(bytes);
    }

    private List<string> Drain(bool final = false)
    {
        while (!_tail.TryReadToEnd(final))
        {
        }

        return [.. _log.Tail(int.MaxValue).Select(l => l.Text)];
    }
}
