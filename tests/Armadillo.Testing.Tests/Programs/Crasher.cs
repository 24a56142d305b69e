using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Tests.Programs;

/// <summary>A C++ program that fails in a chosen way, compiled on first use: plain, or with a sanitizer.</summary>
internal static class Crasher
{
    private static readonly ConcurrentDictionary<string, Lazy<string>> Built = new(StringComparer.Ordinal);

    /// <summary>Returns the path of the program.</summary>
    /// <param name="sanitizer">Value of -fsanitize, for example <c>address</c>. Default: none.</param>
    internal static string Build(string? sanitizer = null) =>
        Built.GetOrAdd(sanitizer ?? "plain", name => new Lazy<string>(() => Compile(name))).Value;

    /// <summary>Returns the number of the line with the marker <c>// &lt;- name</c>.</summary>
    internal static int GetLineNumber(string marker) =>
        Array.FindIndex(File.ReadAllLines(SourcePath()), line => line.EndsWith($"// <- {marker}", StringComparison.Ordinal)) + 1;

    private static string SourcePath([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../../apps/crasher/crasher.cpp"));

    private static string Compile(string name)
    {
        var source = SourcePath();
        var program = Path.Combine(AppContext.BaseDirectory, $"crasher-{name}");
        if (File.Exists(program) && File.GetLastWriteTimeUtc(program) > File.GetLastWriteTimeUtc(source))
        {
            return program;
        }

        // Other test processes may compile it at the same time, so only a finished program gets the final name.
        var unfinished = $"{program}.{Environment.ProcessId.ToString(CultureInfo.InvariantCulture)}";
        string[] options = name == "plain" ? [] : [$"-fsanitize={name}"];
        using var compiler = Process.Start("g++", ["-std=c++17", "-g", "-O0", "-pthread", .. options, source, "-o", unfinished]);
        compiler.WaitForExit();
        Assert.True(compiler.ExitCode == 0, "g++ could not compile the crasher.");
        File.Move(unfinished, program, overwrite: true);
        return program;
    }
}
