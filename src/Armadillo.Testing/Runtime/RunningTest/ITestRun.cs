using System.ComponentModel;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing;

/// <summary>The running test. A test class may ask for it in its constructor; adapters implement it.</summary>
public interface ITestRun
{
    /// <summary>The identity of the test.</summary>
    TestIdentity Test { get; }

    /// <summary>
    /// A token that is cancelled when the framework cancels the test, or <see cref="CancellationToken.None"/> if the framework has no such
    /// token.
    /// </summary>
    CancellationToken CancellationToken { get; }

    /// <summary>How much the test itself has written, where the framework tells; only adapters need it.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    int OutputLength => 0;

    /// <summary>Writes one or more lines to the output of the test. Does not throw when the output is closed.</summary>
    void WriteOutput(string text);

    /// <summary>Attaches a file to the result of the test. Where the framework has no attachments, the path is written to the output.</summary>
    /// <param name="name">The short name, for example <c>dbserver-1.log</c>.</param>
    /// <param name="path">The file; it must exist until the test run has ended.</param>
    void Attach(string name, string path);
}
