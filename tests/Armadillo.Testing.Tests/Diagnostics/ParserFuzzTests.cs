using System.Text;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Logs;
using Armadillo.Testing.Sanitizers;
using Armadillo.Testing.Stacks;
using Armadillo.Testing.Tests.Logs;
using Armadillo.Testing.Tests.Sanitizers;
using Armadillo.Testing.Tests.Stacks;
using Xunit.Abstractions;

namespace Armadillo.Testing.Tests.Diagnostics;

/// <summary>
/// Damaged output of real tools: no parser throws or returns much more text than it was given. To reproduce a failure, put its seed into
/// ARMADILLO_FUZZ_SEED.
/// </summary>
public sealed class ParserFuzzTests(ITestOutputHelper output)
{
    private const int Rounds = 400;

    private static readonly string[] Fragments = ["(", ")", "\"", "`", "#0 ", "#99999999999 ", " at ", " from ", " in ", ":", "==", "0x", "\n", "\r\n", "\0", "Thread ", "TID ", "💥", "ERROR: AddressSanitizer: ", "Direct leak of 1 byte", ": runtime error: "];

    [Theory]
    [InlineData("segfault.gdb.txt")]
    [InlineData("double-free.gdb.txt")]
    [InlineData("deadlock.gdb.txt")]
    [InlineData("segfault.eu-stack.txt")]
    [InlineData("segfault.lldb.txt")]
    [InlineData("hang.dotnet-dump.txt")]
    public void Stacks(string file) => Fuzz(StackParserTests.ReadRecording(file), text =>
    {
        var threads = (StackTool.All.SingleOrDefault(tool => file.Contains($".{tool.Name}.", StringComparison.Ordinal))?.Parse ?? ManagedStackOutput.Parse)(text, true);
        var report = new StringBuilder();
        StackText.AppendCrashed(report, new ProcessStacks { Source = "core", Threads = threads }, 64);
        StackText.AppendOthers(report, new ProcessStacks { Source = "core", Threads = threads });
        return threads.Sum(thread => thread.Frames.Sum(frame => frame.Function.Length));
    });

    [Theory]
    [InlineData("address-segfault.txt")]
    [InlineData("address-leak.txt")]
    [InlineData("thread-lock-order.txt")]
    [InlineData("undefined-overflow.txt")]
    [InlineData("valgrind-write.txt")]
    public void Sanitizers(string file) => Fuzz(SanitizerOutputTests.ReadRecording(file), text => SanitizerOutput.Parse(text).Sum(report => report.Text.Length + (report.ToString().Length / 4)));

    [Fact]
    [Slow]
    public void Failure_messages() => Fuzz(string.Join('\n', FailureMessagesTests.Samples), text => FailureMessages.Find(text.Split('\n')).Sum(message => message.Lines.Sum(line => line.Length)));

    [Fact]
    public void Core_files()
    {
        var (random, seed) = CreateRandom();
        var core = File.ReadAllBytes(StackParserTests.GetRecordingPath("abort.core"));
        Assert.Equal("/src/crasherX", CoreFile.TryRead(new MemoryStream(core))?.Program);
        for (var round = 0; round < Rounds * 10; round++)
        {
            var damaged = core[..random.Next(core.Length + 1)];
            for (var count = random.Next(20); count > 0 && damaged.Length > 0; count--)
            {
                damaged[random.Next(Math.Min(damaged.Length, random.Next(2) == 0 ? 128 : int.MaxValue))] = (byte)random.Next(256);
            }

            Run(() => CoreFile.TryRead(new MemoryStream(damaged)), seed, round);
        }
    }

    private void Fuzz(string original, Func<string, int> getParsedLength)
    {
        var (random, seed) = CreateRandom();
        for (var round = 0; round < Rounds; round++)
        {
            var text = Damage(original, random);
            var size = Run(() => getParsedLength(text), seed, round);
            Assert.True(size <= (text.Length * 2) + 1000, $"Seed {seed}, round {round}: {text.Length} characters became {size}.");
        }
    }

    private static T Run<T>(Func<T> parse, int seed, int round)
    {
        try
        {
            return parse();
        }
        catch (Exception e)
        {
            throw new InvalidOperationException($"Seed {seed}, round {round}: {e.GetType().Name}: {e.Message}", e);
        }
    }

    private (Random Random, int Seed) CreateRandom()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("ARMADILLO_FUZZ_SEED"), out var given) ? given : Random.Shared.Next();
        output.WriteLine($"ARMADILLO_FUZZ_SEED={seed}");
        return (new Random(seed), seed);
    }

    private static string Damage(string original, Random random)
    {
        var text = new StringBuilder(original);
        for (var count = random.Next(1, 12); count > 0 && text.Length > 1; count--)
        {
            var at = random.Next(text.Length);
            var length = random.Next(Math.Min(200, text.Length - at));
            switch (random.Next(5))
            {
                case 0:
                    text.Remove(at, length);
                    break;
                case 1:
                    text.Insert(at, Fragments[random.Next(Fragments.Length)]);
                    break;
                case 2:
                    text[at] = (char)random.Next(0x250);
                    break;
                case 3:
                    text.Insert(random.Next(text.Length), text.ToString(at, length));
                    break;
                default:
                    text.Length = Math.Max(1, text.Length - random.Next(text.Length / 4 + 1));
                    break;
            }
        }

        return text.ToString();
    }
}
