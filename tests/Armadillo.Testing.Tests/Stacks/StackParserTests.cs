using System.Runtime.CompilerServices;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Stacks;

namespace Armadillo.Testing.Tests.Stacks;

/// <summary>Output of real debuggers, recorded from tests/apps/crasher.</summary>
public sealed class StackParserTests
{
    internal static string ReadRecording(string name) => File.ReadAllText(GetRecordingPath(name));

    internal static string GetRecordingPath(string name) => Path.Combine(GetSourceDirectory(), "recorded", name);

    private static string GetSourceDirectory([CallerFilePath] string here = "") => Path.GetDirectoryName(here)!;

    [Theory]
    [InlineData("segfault.gdb.txt", "write_to_null")]
    [InlineData("abort.gdb.txt", "give_up")]
    [InlineData("assert.gdb.txt", "check_size")]
    [InlineData("terminate.gdb.txt", "load_settings")]
    [InlineData("double-free.gdb.txt", "free_twice")]
    [InlineData("segfault.eu-stack.txt", "write_to_null")]
    [InlineData("segfault.lldb.txt", "write_to_null")]
    public void The_crash_location_is_the_innermost_frame_of_user_code(string file, string function)
    {
        var threads = Parse(file, hasCrashed: true);

        Assert.True(threads[0].IsCrashed);
        Assert.Single(threads, thread => thread.IsCrashed);
        Assert.Equal(function, threads[0].UserCodeFrame?.Function);
        Assert.Equal("crasher.cpp", Path.GetFileName(threads[0].UserCodeFrame?.File));
        Assert.True(threads[0].UserCodeFrame?.Line > 0);
    }

    [Theory]
    [InlineData("segfault.gdb.txt")]
    [InlineData("segfault.eu-stack.txt")]
    [InlineData("segfault.lldb.txt")]
    public void Every_thread_is_read_with_its_id(string file)
    {
        var threads = Parse(file, hasCrashed: true);

        Assert.Equal(21, threads.Count);
        Assert.All(threads, thread => Assert.InRange(thread.Frames.Count, 3, 12));
        if (!file.Contains("lldb", StringComparison.Ordinal))
        {
            Assert.Equal(21, threads.Select(thread => thread.ThreadId).Distinct().Count());
        }
    }

    [Fact]
    public void Dotnet_threads_and_async_methods_have_their_source_names()
    {
        var threads = ManagedStackOutput.Parse(ReadRecording("hang.dotnet-dump.txt"), hasCrashed: false);

        var waiting = threads.Single(thread => thread.UserCodeFrame?.Function == "Armadillo.Testing.Misbehaver.Hang.WaitForLock");
        Assert.Equal(("Hang.cs:17", false), (waiting.UserCodeFrame?.Location, waiting.IsIdle));
        Assert.Equal("Armadillo.Testing.Misbehaver.Hang.WaitForAnswerAsync", Assert.Single(threads, thread => thread.IsAsync).UserCodeFrame?.Function);
        Assert.True(threads[0].IsIdle);
    }

    [Fact]
    public void Threads_that_wait_for_a_mutex_are_not_idle()
    {
        var threads = Parse("deadlock.gdb.txt", hasCrashed: false);

        Assert.Equal(["lock_left_first", "lock_right_first"], threads.Select(thread => thread.UserCodeFrame?.Function).Order());
        Assert.All(threads, thread => Assert.False(thread.IsIdle || thread.IsCrashed));
        Assert.All(threads, thread => Assert.Equal("plain", thread.Name));
    }

    [Fact]
    public void String_arguments_are_redacted()
    {
        Assert.True(GdbOutput.TryReadFrame("#3  0x00007f in login (user=0x55 \"admin\", password=0x56 \"se(cr\\\"et\", tries=3) at auth.cpp:7", out var number, out var frame));

        Assert.Equal((3, "login", "auth.cpp:7"), (number, frame.Function, frame.Location));
        Assert.Equal("user=0x55 \"...\", password=0x56 \"...\", tries=3", frame.Arguments);
    }

    [Theory]
    [InlineData("#5  0x0000 in std::function<void ()>::operator()() const (this=0x1) at /usr/include/c++/12/bits/std_function.h:591", "std::function<void ()>::operator()() const", "std_function.h:591")]
    [InlineData("#6  0x00007f403eca8e85 in std::terminate() () from /lib/x86_64-linux-gnu/libstdc++.so.6", "std::terminate()", null)]
    [InlineData("#1  <signal handler called>", "<signal handler called>", null)]
    [InlineData("#2  0x000055 in ?? ()", "??", null)]
    [InlineData("#4  0x000055 in Parser::expect (this=0x7f, c=40 '(', end=39 '\\'') at parser.cpp:3", "Parser::expect", "parser.cpp:3")]
    public void Function_names_may_contain_parentheses(string line, string function, string? place)
    {
        Assert.True(GdbOutput.TryReadFrame(line, out _, out var frame));

        Assert.Equal((function, place), (frame.Function, frame.Location));
    }

    internal static List<ThreadBacktrace> Parse(string file, bool hasCrashed) =>
        StackTool.All.Single(tool => file.Contains($".{tool.Name}.", StringComparison.Ordinal)).Parse(ReadRecording(file), hasCrashed);
}
