using System.Diagnostics;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Processes;

/// <summary>Copies both output streams of a process to their files until the last writer has closed them.</summary>
internal static class OutputPump
{
    internal static Task RunAsync(Process process, ProcessLaunch launch)
    {
        var output = AppendingFile.Open(launch.StandardOutputPath);
        var error = launch.StandardErrorPath == launch.StandardOutputPath ? output : AppendingFile.Open(launch.StandardErrorPath);
        return PumpAsync(process, output, error);
    }

    private static async Task PumpAsync(Process process, FileStream output, FileStream error)
    {
        using var writeLock = new SemaphoreSlim(1);
        await Task.WhenAll(
            CopyAsync(process.StandardOutput.BaseStream, output, writeLock),
            CopyAsync(process.StandardError.BaseStream, error, writeLock)).ConfigureAwait(false);
        await output.DisposeAsync().ConfigureAwait(false);
        await error.DisposeAsync().ConfigureAwait(false);
    }

    private static async Task CopyAsync(Stream source, FileStream target, SemaphoreSlim writeLock)
    {
        var buffer = new byte[16 * 1024];
        try
        {
            while (await source.ReadAsync(buffer).ConfigureAwait(false) is var count and > 0)
            {
                // Both streams may go to one file.
                using var turn = await writeLock.EnterAsync(CancellationToken.None).ConfigureAwait(false);
                try
                {
                    await target.WriteAsync(buffer.AsMemory(0, count)).ConfigureAwait(false);
                }
                catch (IOException)
                {
                    // The disk is full. The process would stop at its next write if nobody read on.
                }
            }
        }
        catch (IOException)
        {
            // The pipe broke.
        }
    }
}
