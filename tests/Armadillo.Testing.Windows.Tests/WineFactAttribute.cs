namespace Armadillo.Testing.Windows.Tests;

/// <summary>A test that is skipped where Wine is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class WineFactAttribute : FactAttribute
{
    public WineFactAttribute() => Skip = Wine.SkipReason;
}
