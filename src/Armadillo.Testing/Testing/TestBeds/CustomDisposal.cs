namespace Armadillo.Testing.TestBeds;

/// <summary>Reads from the interfaces of a fixture whether it has more to dispose than its servers.</summary>
internal static class CustomDisposal
{
    /// <summary>Returns whether the class implements an interface for its disposal itself, such as xUnit's <c>IAsyncLifetime</c>.</summary>
    public static bool IsImplementedBy(Type fixture) => fixture.GetInterfaces()
        .Where(type => type.GetMethods().Any(method => method.Name is nameof(IDisposable.Dispose) or nameof(IAsyncDisposable.DisposeAsync)))
        .SelectMany(type => fixture.GetInterfaceMap(type).TargetMethods)
        .Any(method => method.Module != typeof(CustomDisposal).Module);
}
