using Armadillo.Testing.Processes;

namespace Armadillo.Testing;

/// <summary>Skips a test unless an executable, such as <c>gdb</c>, is installed.</summary>
/// <param name="program">The name of an executable on PATH, or its path.</param>
public sealed class RequiresToolAttribute(string program) : RequirementAttribute
{
    /// <summary>The executable.</summary>
    public string Program { get; } = program;

    /// <inheritdoc/>
    public override Task<string?> FindSkipReasonAsync(RequirementContext context, CancellationToken cancellationToken) => Task.FromResult(
        ProgramLocator.Find(Program) is null ? $"the program '{Program}' is not on PATH; install it to run this test" : null);
}
