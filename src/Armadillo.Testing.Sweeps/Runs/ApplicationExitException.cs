namespace Armadillo.Testing.Sweeps;

/// <summary>The application has exited by itself after a lost response. It takes the place of the exception of an invariant.</summary>
/// <param name="report">What is known about the exit.</param>
internal sealed class ApplicationExitException(CrashReport report) : Exception(report.Summary)
{
    private const int MaxLines = 8;

    /// <summary>The lines of its log that tell the cause.</summary>
    public IEnumerable<string> Lines =>
        (report.ImportantLines.Count > 0 ? report.ImportantLines.Take(MaxLines) : report.LastLines.TakeLast(MaxLines))
            .Select(line => line.Text);
}
