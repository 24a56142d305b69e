using System.Collections.Frozen;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Stacks;

/// <summary>What frames say about a thread: whether it idles, and which frame is the program's own.</summary>
internal static class StackFrames
{
    /// <summary>Calls that wait for work, for input or for time; a mutex is not among them, since a thread that waits for one may be stuck.</summary>
    private static readonly FrozenSet<string> IdleFunctions = FrozenSet.Create(
        StringComparer.Ordinal,
        "pthread_cond_wait", "pthread_cond_timedwait", "pthread_cond_clockwait", "pthread_cond_wait_common", "pthread_join", "pthread_clockjoin_ex",
        "epoll_wait", "epoll_pwait", "epoll_pwait2", "poll", "ppoll", "select", "pselect", "accept", "accept4", "nanosleep", "clock_nanosleep",
        "usleep", "sleep", "pause", "sigwait", "sigwaitinfo", "sigtimedwait", "sem_wait", "sem_timedwait", "io_getevents", "io_uring_wait_cqe", "wait4", "waitpid",
        "read", "libc_read", "recv", "libc_recv", "recvfrom", "libc_recvfrom", "recvmsg", "libc_recvmsg", "libc_accept",
        "new_sem_wait_slow64", "new_sem_wait");

    /// <summary>Waits in which a thread may be stuck: for a lock, and for a task whose continuation may need this very thread.</summary>
    private static readonly string[] DotnetLocks = ["System.Threading.Lock.", "System.Threading.Monitor.Enter", "System.Threading.Monitor.ReliableEnter", "System.Threading.Tasks.Task.InternalWait"];

    /// <summary>Functions that a wait calls internally; they do not say what it waits for.</summary>
    private static readonly string[] WaitInternals = ["futex_", "__futex_", "__GI___futex_", "syscall", "__syscall", "__internal_syscall", "__libc_pause", "__libc_select", "do_futex_wait", "__cp_end"];

    /// <summary>Functions by which a program aborts; the bug is in their caller.</summary>
    private static readonly string[] AbortFunctions =
    [
        "raise", "abort", "gsignal", "kill", "tgkill", "pthread_kill", "assert_fail", "assert_perror_fail", "libc_message", "malloc_printerr",
        "int_free", "int_malloc", "libc_free", "libc_malloc", "free", "malloc", "calloc", "realloc", "fortify_fail", "stack_chk_fail", "chk_fail",
        "cxa_throw", "cxa_rethrow", "cxa_pure_virtual", "gxx_personality_v0", "clang_call_terminate", "interceptor_", "pthread_mutex_", "lll_", "gthread_", "asan_", "tsan_", "ubsan_", "sanitizer_",
        "operator new", "operator delete", "Unwind_",
    ];

    private static readonly string[] LibrarySources =
    [
        "./nptl/", "./stdlib/", "./malloc/", "./signal/", "./assert/", "./csu/", "./io/", "./socket/", "./string/", "./libio/", "./debug/", "./misc/", "./posix/", "./time/", "./elf/", "./setjmp/",
        "../sysdeps/", "../csu/", "../nptl/", "../src/libsanitizer/", "/usr/include/", "/usr/lib/", "/build/glibc", "nptl/",
    ];

    internal static bool IsIdle(IReadOnlyList<StackFrame> frames)
    {
        var dotnetFrames = frames.TakeWhile(IsDotnetLibrary).ToList();
        if (dotnetFrames.Count > 0)
        {
            return dotnetFrames.Count == frames.Count
                || (dotnetFrames[0].Function.StartsWith("System.Threading.", StringComparison.Ordinal) && !dotnetFrames.Exists(frame => DotnetLocks.Any(name => frame.Function.StartsWith(name, StringComparison.Ordinal))));
        }

        foreach (var frame in frames.Take(8))
        {
            if (IdleFunctions.Contains(NormalizeName(frame.Function)))
            {
                return true;
            }

            if (frame.Function != "??" && !WaitInternals.Any(name => frame.Function.StartsWith(name, StringComparison.Ordinal)))
            {
                return false;
            }
        }

        return false;
    }

    /// <summary>The call that a thread waits in, or its innermost.</summary>
    internal static StackFrame FindWait(IReadOnlyList<StackFrame> frames) => frames.FirstOrDefault(frame => IdleFunctions.Contains(NormalizeName(frame.Function))) ?? frames[0];

    internal static StackFrame? FindUserCode(IReadOnlyList<StackFrame> frames) =>
        frames.FirstOrDefault(frame => frame.Line is not null && !IsRuntimeLibrary(frame))
        ?? frames.FirstOrDefault(frame => frame.Function != "??" && frame.Function[0] != '<' && !IsRuntimeLibrary(frame));

    private static bool IsDotnetLibrary(StackFrame frame) =>
        frame.File is null && (frame.Function.StartsWith("System.", StringComparison.Ordinal) || frame.Function.StartsWith("Microsoft.", StringComparison.Ordinal)
            || frame.Function.StartsWith("Interop+", StringComparison.Ordinal) || frame.Function.StartsWith("Internal.", StringComparison.Ordinal));

    private static bool IsRuntimeLibrary(StackFrame frame)
    {
        if (IsDotnetLibrary(frame))
        {
            return true;
        }

        if (frame.Function.StartsWith("std::", StringComparison.Ordinal) || frame.Function.StartsWith("__cxxabiv1::", StringComparison.Ordinal)
            || frame.Function.StartsWith("__gnu_cxx::", StringComparison.Ordinal) || frame.Function.StartsWith("decltype", StringComparison.Ordinal))
        {
            return true;
        }

        if (frame.File is { } file && (LibrarySources.Any(prefix => file.StartsWith(prefix, StringComparison.Ordinal)) || file.Contains("/libsanitizer/", StringComparison.Ordinal)))
        {
            return true;
        }

        if (frame.Library is { } library && (library.Contains("/libc.", StringComparison.Ordinal) || library.Contains("libstdc++", StringComparison.Ordinal) || library.StartsWith("libc.", StringComparison.Ordinal)))
        {
            return true;
        }

        // Without a source file, the name alone tells; with one, a function of the program may well be called "free".
        var plain = NormalizeName(frame.Function);
        return frame.File is null && AbortFunctions.Any(name => name[^1] == '_' ? plain.StartsWith(name, StringComparison.Ordinal) : plain == name);
    }

    /// <summary>glibc has several names for each function: __GI___poll, ___pthread_cond_wait, __poll.</summary>
    private static string NormalizeName(string function)
    {
        var name = function.AsSpan().TrimStart('_');
        return (name.StartsWith("GI_", StringComparison.Ordinal) ? name[3..].TrimStart('_') : name).ToString();
    }
}
