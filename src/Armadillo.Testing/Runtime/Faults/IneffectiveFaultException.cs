namespace Armadillo.Testing;

/// <summary>
/// The exception that is thrown when a fault had no effect or traffic bypassed it, so the test proves nothing about the fault.
/// </summary>
/// <remarks>
/// <list type="table">
/// <listheader><term>What happens</term> <description>Result</description></listheader>
/// <item>
/// <term>A connection fault affects nothing</term> <description>the test fails with <c>IneffectiveFaultException</c>, unless it calls
/// <c>fault.AllowNoEffect()</c></description>
/// </item>
/// <item>
/// <term>A fault between instances affects nothing</term> <description>the same if they have never connected to each other. If they were
/// only silent, the test output says so</description>
/// </item>
/// <item>
/// <term>Two instances reach each other without their link</term> <description><c>IneffectiveFaultException</c> names both and the fix; it
/// is thrown by the call, or after the test if they connect later</description>
/// </item>
/// <item><term>Ending a fault fails</term> <description>the test fails</description></item>
/// </list>
/// <para>
/// Without the assembly attribute of your test framework, these exceptions come from <c>DisposeAsync</c> and <c>HealAsync</c> of the
/// handle.
/// </para>
/// <para>
/// On Linux, the library detects traffic that bypasses a link by inspecting open TCP connections when the fault begins and ends, and twice
/// a second in between. It also looks for the direct port in each instance's configuration. It can miss short connections to an address
/// that a server learned at run time, and does not see Unix sockets or UDP. Refused connections are counted for the test process and for
/// instances, but not for other child processes.
/// </para>
/// </remarks>
public sealed class IneffectiveFaultException : InvalidOperationException
{
    internal IneffectiveFaultException(string message)
        : base(message)
    {
    }
}
