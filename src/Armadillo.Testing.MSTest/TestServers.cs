namespace Armadillo.Testing;

/// <summary>The servers of all tests. Needed only in a project that defines an <c>[AssemblyCleanup]</c> method.</summary>
public static class TestServers
{
    /// <summary>
    /// Stops all servers. Call this in your <c>[AssemblyCleanup]</c> method. Without such a method, it is called after the last test.
    /// </summary>
    /// <exception cref="AggregateException">Several errors happened; all are included.</exception>
    public static Task StopAsync() => ArmadilloTestsAttribute.Runs.StopAllAsync();
}
