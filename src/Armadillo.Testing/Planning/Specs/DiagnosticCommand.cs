using Armadillo.Testing.Identity;

namespace Armadillo.Testing.Kits;

/// <summary>A command that shows the state of a running instance, for example <c>new("redis-cli", "-p", "{port}", "info")</c>.</summary>
/// <param name="Program">The path of the executable, or its name on PATH. For a container: in its image.</param>
/// <param name="Arguments">
/// The arguments, which are passed unchanged, without a shell or quoting. <c>{port}</c> is the port of the instance; <c>{data}</c>,
/// <c>{temp}</c> and <c>{directory}</c> are its directories.
/// </param>
public sealed record DiagnosticCommand(string Program, params IReadOnlyList<string> Arguments)
{
    /// <summary>The heading of the command's output. Default: the command.</summary>
    public string? Title { get; init; }

    /// <summary>Returns whether both are the same command.</summary>
    public bool Equals(DiagnosticCommand? other) => Fingerprint.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Program, Arguments.Count);
}
