using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Stacks;

/// <summary>Core files as systemd keeps them.</summary>
internal static class CompressedCore
{
    /// <summary>Decompression programs by file extension.</summary>
    private static readonly Dictionary<string, string> Programs = new(StringComparer.Ordinal) { [".zst"] = "zstd", [".lz4"] = "lz4", [".xz"] = "xz" };

    internal static bool IsCompressed(string path) => Programs.ContainsKey(Path.GetExtension(path));

    /// <summary>Writes the content into a directory, where debuggers can read it.</summary>
    internal static async Task<CoreFinder.Result> DecompressAsync(
        ToolRunner runner, string path, int pid, InstanceDirectories directories, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var name = Programs[Path.GetExtension(path)];
        var pidText = pid.ToString(CultureInfo.InvariantCulture);
        if (SearchPath.Find(name) is not { } program)
        {
            return new(path, Problem: $"the core file is compressed; install {name} to get its stacks");
        }

        var target = Path.Combine(directories.Root, $"core.{pidText}");
        string problem;
        try
        {
            string[] arguments = ["-c", "exec \"$0\" -dc \"$1\" > \"$2\"", program, path, target];
            var run = await runner.RunAsync($"{name}-{pidText}", "/bin/sh", arguments, timeout, cancellationToken).ConfigureAwait(false);
            if (run.ExitedInTime && CoreFile.TryRead(target) is { } core)
            {
                return new(target, core.Program);
            }

            problem = run.ExitedInTime ? run.Problem : "it takes too long";
        }
        catch (Exception e) when (ToolRunner.IsToolFailure(e))
        {
            problem = e.Message;
        }

        File.Delete(target);
        return new(path, Problem: $"the core file could not be decompressed with {name}: {problem}");
    }
}
