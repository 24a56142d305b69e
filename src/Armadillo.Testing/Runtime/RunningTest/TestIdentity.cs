namespace Armadillo.Testing.Kits;

/// <summary>Identifies a test.</summary>
/// <param name="Id">Unique in the test run, also among the rows of a theory.</param>
/// <param name="DisplayName">The name that is shown in reports.</param>
/// <param name="ClassName">Full name of the test class, or <see langword="null"/> when there is none.</param>
/// <param name="MethodName">The name of the test method, or <see langword="null"/> when there is none.</param>
public sealed record TestIdentity(string Id, string DisplayName, string? ClassName = null, string? MethodName = null)
{
    /// <inheritdoc/>
    public override string ToString() => DisplayName;
}
