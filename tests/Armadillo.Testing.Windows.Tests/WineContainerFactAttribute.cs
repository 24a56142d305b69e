using Armadillo.Testing.Containers.Tests;

namespace Armadillo.Testing.Windows.Tests;

/// <summary>A test that is skipped where Wine or the container engine of the tests is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class WineContainerFactAttribute : ContainerFactAttribute
{
    public WineContainerFactAttribute() => Skip = Wine.SkipReason ?? Skip;
}
