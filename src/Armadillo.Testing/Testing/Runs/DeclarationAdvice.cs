namespace Armadillo.Testing.Runs;

/// <summary>Creates the errors that name the line with which a suite declares a fixture.</summary>
internal static class DeclarationAdvice
{
    public static InvalidOperationException RefuseUndeclared(string fixture, string user) => new(
        $"{user} uses {fixture} without declaring it. If a class fixture or a factory holds it, write await fixture.StartAsync() in "
        + "that set-up, and then the factory's StartServer(). If a static field holds it, "
        + $"{ForAssembly(fixture)}. A test class can also ask for {fixture} in its constructor.");

    public static InvalidOperationException RefuseSavedAddress(string fixture, string user) => new(
        $"{user} uses a saved address of a {fixture} that it has not declared, so it may see the data of other tests, or lack a seed. "
        + $"To share one fixture, {ForAssembly(fixture)}. Seed it in OnStartedAsync. Otherwise, read the address from the fixture of "
        + "the class, and keep it out of static fields and environment variables. If only the fixture's owner needs it, dispose it.");

    private static string ForAssembly(string fixture) =>
        $"write [assembly: AssemblyWideFixture(typeof({fixture}))], and get the fixture with AssemblyWideFixture.Get<{fixture}>()";
}
