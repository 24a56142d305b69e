using System.Diagnostics;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Links;

/// <summary>
/// Counts the attempts of this process to connect to ports that a fault has closed. The kernel refuses them, so the link never sees them.
/// </summary>
internal sealed class RefusalCounter : IDisposable
{
    private readonly ActivityListener _listener;

    public RefusalCounter(LinkFault fault, IReadOnlyList<LinkTarget> targets)
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name.EndsWith("System.Net.Sockets", StringComparison.Ordinal),
            Sample = static (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = activity =>
            {
                if (activity.GetTagItem("network.peer.port") is int port && targets.FirstOrDefault(one => one.Port == port) is { } target)
                {
                    fault.AddAffectedConnection(target, LinkCaller.Tests);
                }
            },
        };
        HookBoundary.Listen("count a refused connection", _listener);
    }

    public void Dispose() => _listener.Dispose();
}
