using System.Collections.Immutable;
using System.Numerics;
using System.Text;
using static Armadillo.Testing.Chaos.Tests.Checking.Registers;

namespace Armadillo.Testing.Chaos.Tests.Histories;

public sealed class HistoryTests
{
    private static readonly RegisterOperation[] _operations =
    [
        Write(0, 1, "naïve \"text\"\n") with { Client = 3, Start = new TimeSpan(1) },
        Read(2, 3, null),
        Unknown(Swap(4, 5, "1", "2", true)) with { Error = "timeout" },
        Failed(Write(6, 7, null)),
    ];

    [Fact]
    public void An_operation_is_unknown_until_it_ends_and_ends_once()
    {
        var history = new History<string, int>();
        int[] indexes = [history.Begin(0, "a"), history.Begin(1, "b"), history.Begin(2, "c"), history.Begin(3, "d")];

        history.Succeed(indexes[0], 42);
        history.Fail(indexes[1], "refused");
        history.Abandon(indexes[2], "timeout");

        Assert.Equal(
            ["0 a 42 Succeeded ", "1 b 0 Failed refused", "2 c 0 Unknown timeout", "3 d 0 Unknown "],
            history.Select(entry => $"{entry.Client} {entry.Input} {entry.Output} {entry.Outcome} {entry.Error}"));
        Assert.InRange(history[0].End, history[3].Start, history.Elapsed);
        Assert.Throws<InvalidOperationException>(() => history.Fail(indexes[0]));
    }

    [Fact]
    public void Concurrent_clients_of_a_correct_register_record_a_linearizable_history()
    {
        var history = new History<RegisterCommand, RegisterResult>();
        string? register = null;

        Parallel.For(0, 4, client =>
        {
            for (var step = 0; step < 2000; step++)
            {
                var write = history.Begin(client, RegisterCommand.Write("x", $"{client} {step}"));
                Interlocked.Exchange(ref register, $"{client} {step}");
                history.Succeed(write, RegisterResult.Applied);
                var read = history.Begin(client, RegisterCommand.Read("x"));
                history.Succeed(read, RegisterResult.Found(Volatile.Read(ref register)));
            }
        });

        Assert.Equal(16_000, history.Count);
        Assert.Equal(Verdict.Valid, Linearizability.Check(history, Model.Register).Verdict);
    }

    [Theory]
    [InlineData("utf-8", "\n", false)]
    [InlineData("utf-8", "\r\n\r\n", true)]
    [InlineData("utf-16", "\r\n", true)]
    [InlineData("utf-16BE", "\r", true)]
    public void A_saved_history_is_read_again_however_an_editor_has_saved_it(string name, string lineEnd, bool hasByteOrderMark)
    {
        var encoding = Encoding.GetEncoding(name);

        var history = Load([.. hasByteOrderMark ? encoding.GetPreamble() : [], .. encoding.GetBytes(Save().ReplaceLineEndings(lineEnd))]);

        Assert.Equal(_operations, history);
    }

    [Fact]
    public void Each_line_is_one_operation_with_times_in_milliseconds() => Assert.Equal(
        """
        {"client":0,"start":4,"end":5,"outcome":"unknown",
        "input":{"action":"compareAndSet","key":"x","value":"2","expected":"1"},"error":"timeout"}
        """.ReplaceLineEndings(""),
        Save().Split('\n')[2]);

    [Fact]
    public void A_file_that_is_no_history_is_refused_with_the_cause()
    {
        Assert.StartsWith("Line 5 of the history", GetError(Encoding.UTF8.GetBytes(Save() + "{\"client\":1}")), StringComparison.Ordinal);
        Assert.StartsWith("Line 4 of the history", GetError(Encoding.UTF8.GetBytes(Save()[..^9])), StringComparison.Ordinal);
        Assert.Matches("^The history: the text is not valid UTF-8", GetError(Encoding.Latin1.GetBytes(Save())));
        Assert.Matches("^The history: .* UTF-16 with a byte order mark", GetError(Encoding.Unicode.GetBytes(Save())));

        static string GetError(byte[] bytes) => Assert.Throws<FormatException>(() => Load(bytes)).Message;
    }

    [Fact]
    public void A_value_that_JSON_would_change_is_saved_as_text_and_not_read_again()
    {
        AssertSavedAsText(new BigInteger(12), "12");
        AssertSavedAsText(ImmutableStack.Create(1, 2), "[2, 1]");
        AssertSavedAsText(new Faulty(), "Faulty (its ToString threw InvalidCastException)");

        static void AssertSavedAsText<T>(T output, string text)
        {
            var history = new History<int, T> { Succeeded(0, 1, 0, output) };
            using var file = new MemoryStream();
            history.WriteJsonLines(file);
            file.Position = 0;

            Assert.EndsWith($"\"outputText\":\"{text}\"}}\n", Encoding.UTF8.GetString(file.ToArray()), StringComparison.Ordinal);
            Assert.Contains(
                "only as text", Assert.Throws<FormatException>(() => history.AddJsonLines(file)).Message, StringComparison.Ordinal);
        }
    }

    private static string Save()
    {
        var history = new History<RegisterCommand, RegisterResult>();
        Array.ForEach(_operations, operation => history.Add(operation));
        using var file = new MemoryStream();
        history.WriteJsonLines(file);
        return Encoding.UTF8.GetString(file.ToArray());
    }

    private static History<RegisterCommand, RegisterResult> Load(byte[] bytes)
    {
        var history = new History<RegisterCommand, RegisterResult>();
        using var file = new MemoryStream(bytes);
        history.AddJsonLines(file);
        return history;
    }

    private sealed record Faulty
    {
        public bool AsBoolean => throw new InvalidCastException(GetType().Name);

        public override string ToString() => $"{AsBoolean}";
    }
}
