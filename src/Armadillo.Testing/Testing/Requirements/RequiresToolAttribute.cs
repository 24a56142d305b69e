using Armadillo.Testing.Kits;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing;

/// <summary>
/// Skips a test unless an executable, such as <c>gdb</c> or <c>postgres</c>, is installed. A fixture may install it. If a fixture fails
/// while the executable is missing, the test is skipped too.
/// </summary>
/// <param name="program">
/// The name of an executable on PATH, or its path. An executable of a kit's server is also found where that kit finds it.
/// </param>
public sealed class RequiresToolAttribute(string program) : RequirementAttribute
{
    /// <summary>The executable.</summary>
    public string Program { get; } = program;

    /// <inheritdoc/>
    public override Task<string?> FindSkipReasonAsync(RequirementContext context, CancellationToken cancellationToken) =>
        Task.FromResult(FindSkipReason());

    internal string? FindSkipReason() => ProgramLocator.Find(Program) is null && !KitPrograms.IsInstalled(Program)
        ? $"the program '{Program}' is not on PATH; install it to run this test"
        : null;
}
