using System.ComponentModel;
using Armadillo.Testing.Identity;

namespace Armadillo.Testing.Kits;

/// <summary>A command that ends at once, such as <c>--version</c>. Kits use it to learn what an executable supports.</summary>
/// <param name="Program">A path, or a name that is on PATH. For an instance in a container: in its image.</param>
/// <param name="Arguments">Passed as they are: no shell, no quoting.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProgramQuestion(string Program, params IReadOnlyList<string> Arguments)
{
    /// <summary>Variables added to the environment, or replaced in it. Default: none.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether an image may lack the executable. The exit code is then 127, as from a shell. Default: no.</summary>
    public bool IsOptional { get; init; }

    /// <summary>Whether both are the same question.</summary>
    public bool Equals(ProgramQuestion? other) => Fingerprint.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Program, Arguments.Count);
}

/// <summary>The result of a <see cref="ProgramQuestion"/>.</summary>
/// <param name="ExitCode">Its exit code; that of a shell, 128 and the number, when a signal ended it.</param>
/// <param name="Output">Its standard output.</param>
/// <param name="Errors">Its standard error.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProgramAnswer(int ExitCode, string Output, string Errors);
