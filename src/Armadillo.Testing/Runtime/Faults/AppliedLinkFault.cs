using Armadillo.Testing.Events;
using Armadillo.Testing.Links;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Faults;

/// <summary>A fault of links while it lasts. Keeps looking for traffic that goes around it, because servers learn new addresses.</summary>
internal sealed class AppliedLinkFault(LinkFault fault, TopologyLinks links, BypassSearch bypasses, EventLog events) : AppliedFault
{
    private int _isOver;

    public LinkFault LinkFault => fault;

    public override bool IsOver => Volatile.Read(ref _isOver) != 0;

    public override Task FirstEffect => fault.FirstEffect;

    /// <summary>
    /// Whether it cuts or delays whole links between instances. If they use such a link, that is a fact even while they are silent.
    /// </summary>
    public bool IsBetweenInstances { get; init; }

    public override bool NeedsEffect => !IsBetweenInstances || !bypasses.MayHaveConnected();

    public override string? Bypass => fault.Bypass;

    public override string NoEffectHint
    {
        get
        {
            if (IsBetweenInstances)
            {
                return NeedsEffect
                    ? "These instances have not connected to each other since their start. BlockAsync and DelayAsync take the instance "
                        + "that opens the connections first."
                    : "The instances sent nothing to each other meanwhile; WaitForEffectAsync waits until they do.";
            }

            var hint = "Check that the code under test uses the server while the fault lasts, and that it connects with the server's "
                + "connection string, Address, HttpClient or ClientEndpoint. Endpoint goes around the link.";
            if (fault.Refuses || fault.Scope.IsForNewConnections)
            {
                hint = $"Open connections, such as those in a pool, are not affected; ResetConnectionsAsync ends them. {hint}";
            }

            if (fault.Scope.IsForOpenConnections)
            {
                hint = $"New connections are not affected, so the client must have connected before the fault. {hint}";
            }

            return fault.Scope.RequestText.IsEmpty ? hint : $"{hint} The text of StartingAt is case-sensitive, and is not found with TLS.";
        }
    }

    public override (int Connections, long Bytes) CountAffected() => (fault.AffectedConnections, fault.AffectedBytes);

    /// <exception cref="IneffectiveFaultException">Traffic goes around the links; the fault is not applied.</exception>
    public async Task ApplyAsync()
    {
        if ((bypasses.FindInConnections() ?? bypasses.FindInPlans()) is { } bypass)
        {
            throw new IneffectiveFaultException($"Traffic would go around the {fault}: {bypass}.");
        }

        events.Append(new LinkFaultApplied(fault.ToString()));
        await links.ApplyAsync(fault).ConfigureAwait(false);
        _ = WatchAsync();
    }

    public override Task HealAsync(CancellationToken cancellationToken) => Task.Run(
        () =>
        {
            SearchBypass();
            links.Heal(fault);
            MarkHealed();
        },
        CancellationToken.None);

    public void SearchBypass() => fault.ReportBypass(fault.Bypass ?? bypasses.FindInConnections());

    /// <summary>Records that the links have removed it.</summary>
    public void MarkHealed()
    {
        if (Interlocked.Exchange(ref _isOver, 1) == 0)
        {
            events.Append(new LinkHealed(fault.ToString(), fault.Age)
            {
                AffectedConnections = fault.AffectedConnections,
                AffectedBytes = fault.AffectedBytes,
            });
        }
    }

    /// <summary>On the system's clock, because servers do not follow an injected one.</summary>
    private async Task WatchAsync()
    {
        var schedule = default(PollSchedule);
        while (fault.Bypass is null)
        {
            await Task.Delay(schedule.Next(), TimeProvider.System).ConfigureAwait(false);
            var bypass = IsOver ? null : bypasses.FindInConnections();
            if (IsOver || links.IsClosed)
            {
                return;
            }

            fault.ReportBypass(bypass);
        }

        events.Append(new Note($"traffic goes around the {fault}: {fault.Bypass}"));
    }
}
