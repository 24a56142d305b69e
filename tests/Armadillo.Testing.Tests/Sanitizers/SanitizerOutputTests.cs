using System.Runtime.CompilerServices;
using Armadillo.Testing.Sanitizers;

namespace Armadillo.Testing.Tests.Sanitizers;

/// <summary>Reports of real sanitizers, recorded from tests/apps/crasher, and one of valgrind.</summary>
public sealed class SanitizerOutputTests
{
    internal static string ReadRecording(string name) => File.ReadAllText(Path.Combine(GetSourceDirectory(), "recorded", name));

    private static string GetSourceDirectory([CallerFilePath] string here = "") => Path.GetDirectoryName(here)!;

    [Theory]
    [InlineData("address-segfault.txt", "AddressSanitizer: SEGV in write_to_null at crasher.cpp:29, T7")]
    [InlineData("address-double-free.txt", "AddressSanitizer: double-free in free_twice at crasher.cpp:82, T0")]
    [InlineData("address-leak.txt", "LeakSanitizer: leak of 1234 bytes in forget_block at crasher.cpp:86")]
    [InlineData("address-stack-overflow.txt", "AddressSanitizer: stack-overflow in descend at crasher.cpp:72, T0")]
    [InlineData("thread-race.txt", "ThreadSanitizer: data race in count_unlocked at crasher.cpp:92, T2")]
    [InlineData("thread-lock-order.txt", "ThreadSanitizer: lock-order-inversion (potential deadlock) in lock_left_first at crasher.cpp:120, T1")]
    [InlineData("undefined-overflow.txt", "UndefinedBehaviorSanitizer: signed integer overflow: 1 + 2147483647 cannot be represented in type 'int' in overflow_sum at crasher.cpp:104")]
    public void A_report_contains_error_location_and_thread(string file, string expected)
    {
        var report = Assert.Single(SanitizerOutput.Parse(ReadRecording(file)));

        Assert.Equal(expected, report.ToString());
        Assert.Contains("crasher.cpp", report.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_Valgrind_error_is_reported() => Assert.Equal(
        ["Valgrind: Invalid write of size 4 in touch at v.c:2", "Valgrind: 40 bytes in 1 blocks are definitely lost in loss record 1 of 1 in main at v.c:3"],
        SanitizerOutput.Parse(ReadRecording("valgrind-write.txt")).Select(report => report.ToString()));

    [Fact]
    public void Repeated_errors_are_reported_once_with_their_count()
    {
        var race = ReadRecording("thread-race.txt");

        Assert.Equal(3, Assert.Single(SanitizerOutput.Parse(race + race + race)).Count);
    }

    [Fact]
    public void User_settings_take_precedence()
    {
        var composed = SanitizerLog.AddLogOptions(new Dictionary<string, string> { ["UBSAN_OPTIONS"] = "print_stacktrace=0:halt_on_error=1", ["TSAN_OPTIONS"] = "log_path=/mine/tsan" }, "/logs");

        Assert.Equal("log_path=/logs/sanitizer:print_stacktrace=0:halt_on_error=1", composed["UBSAN_OPTIONS"]);
        Assert.Equal("second_deadlock_stack=1:log_path=/mine/tsan", composed["TSAN_OPTIONS"]);
        Assert.Equal("log_path='/lo gs/sanitizer'", SanitizerLog.AddLogOptions(new Dictionary<string, string>(), "/lo gs")["ASAN_OPTIONS"]);
    }
}
