using System.Text;

namespace Armadillo.Testing.Topologies;

/// <summary>Decides whether anything depends on the shutdown of a server whose data is about to be deleted.</summary>
/// <remarks>
/// When a topology ends, RabbitMQ and an installed MariaDB or MySQL are killed, because their data is deleted anyway. They still shut down
/// gracefully if they were built with a sanitizer or for coverage, if they run under a wrapper, or if their directory is kept.
/// </remarks>
internal static class ShutdownNeed
{
    /// <summary>Names in the executables of sanitizer and coverage builds, which write their results when they exit.</summary>
    private static readonly byte[][] _instrumentation =
        [.. new[] { "san_init", "__ubsan_", "__sanitizer_", "GCOV_PREFIX", "LLVM_PROFILE_FILE" }.Select(Encoding.ASCII.GetBytes)];

    public static bool IsAbsent(Instance instance)
    {
        var isUnchecked = instance.Plan.Spec is
        {
            Stop: { MayKillAtEnd: true, HasOwnSignal: false, Request: null, IsSignalExitClean: true },
            ForbiddenLogTexts: [],
        };
        if (!isUnchecked || instance.Parts.Run is not { } run)
        {
            return false;
        }

        return instance.Plan.Container is not null || !MayBeInstrumented($"/proc/{run.Process.Identity.Pid}/exe");
    }

    private static bool MayBeInstrumented(string executable)
    {
        const int Overlap = 32;
        var buffer = new byte[64 * 1024];
        try
        {
            using var file = File.OpenHandle(executable);
            for (var offset = 0L; RandomAccess.Read(file, buffer, offset) is > 0 and var count; offset += buffer.Length - Overlap)
            {
                if (Array.Exists(_instrumentation, name => buffer.AsSpan(0, count).IndexOf(name) >= 0))
                {
                    return true;
                }
            }

            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has ended or belongs to another user, or this system has no /proc.
            return true;
        }
    }
}
