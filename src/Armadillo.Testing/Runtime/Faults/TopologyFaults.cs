using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Events;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Faults;

/// <summary>The faults of one topology.</summary>
internal sealed partial class TopologyFaults : IFaults
{
    /// <summary>Limit for every time that a fault takes.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromHours(1);

    private readonly FaultHost _host;
    private readonly TopologyLinks? _links;
    private readonly QuorumRestart _restarts;
    private ImmutableList<Fault> _active = [];
    private ImmutableList<Fault> _ofTest = [];

    /// <param name="host">The topology.</param>
    /// <param name="links">Its links; null when they cannot be disturbed.</param>
    public TopologyFaults(FaultHost host, TopologyLinks? links)
    {
        _host = host;
        _links = links;
        _restarts = new QuorumRestart(host, instance => Active.Any(fault => IsProcessFault(fault, instance)), FindCuts);
    }

    public IReadOnlyList<Fault> Active => _active.RemoveAll(fault => fault.IsHealed);

    /// <summary>The faults that the running test has created, also those that have ended.</summary>
    public IReadOnlyList<Fault> OfTest => _ofTest;

    /// <inheritdoc cref="QuorumRestart.EarlyEnds"/>
    public IEnumerable<string> EarlyEnds => _restarts.EarlyEnds;

    public void BeginTest()
    {
        _ofTest = [];
        _restarts.EarlyEnds.Clear();
    }

    public async Task<Fault> KillAsync(Instance instance, CancellationToken cancellationToken)
    {
        _host.Check(instance, nameof(instance));
        var kill = new ProcessFault(instance, _host.Instances, token => _restarts.StartAsync(instance, token));
        await instance.KillAsync(cancellationToken).ConfigureAwait(false);
        return Add("kill", instance, kill);
    }

    public async Task<Fault> SuspendAsync(Instance instance, CancellationToken cancellationToken)
    {
        _host.Check(instance, nameof(instance));
        var suspension = new ProcessFault(instance, _host.Instances, token => ResumeAsync(instance, token));
        await instance.SuspendAsync(cancellationToken).ConfigureAwait(false);
        return Add("suspension", instance, suspension);
    }

    public async Task<Fault> FillDiskAsync(Instance instance, CancellationToken cancellationToken)
    {
        _host.Check(instance, nameof(instance));
        _host.InstanceHost.Use.ThrowIfShared($"Filling the disk of {instance.Name}");
        var applied = await FullDiskFault.ApplyAsync(instance, cancellationToken).ConfigureAwait(false);
        return Add(new Fault(_host, FullDiskFault.Kind, [instance], $"full disk of {instance.Name}", applied));
    }

    public Task<Fault> PartitionAsync(IEnumerable<Instance> one, IEnumerable<Instance> other, CancellationToken cancellationToken)
    {
        var (left, right) = (CheckSide(one, nameof(one)), CheckSide(other, nameof(other)));
        if (left.Intersect(right).FirstOrDefault() is { } commonInstance)
        {
            throw new ArgumentException($"{commonInstance.Name} is on both sides of the partition.", nameof(other));
        }

        var description = $"partition of {FaultHost.JoinNames(left)} from {FaultHost.JoinNames(right)}";
        var request = LinkFaultRequest.Between("partition", description, left, right, bothWays: true, new BlockEffect());
        return ApplyAsync(request, cancellationToken);
    }

    public Task<Fault> IsolateAsync(Instance instance, CancellationToken cancellationToken)
    {
        _host.Check(instance, nameof(instance));
        var others = _host.Instances.Where(other => other != instance).ToList();
        if (others.Count == 0)
        {
            throw new ArgumentException(
                $"{instance.Name} is the only instance of topology '{_host.Spec.Name}'; there is nobody to isolate it from. "
                + $"To keep the tests from reaching it, use {nameof(BlockAsync)} with this instance alone.",
                nameof(instance));
        }

        var description = $"isolation of {instance.Name}";
        var request = LinkFaultRequest.Between("isolation", description, [instance], others, bothWays: true, new BlockEffect());
        return ApplyAsync(request, cancellationToken);
    }

    public Task<Fault> BlockAsync(Instance from, Instance to, CancellationToken cancellationToken)
    {
        CheckLinkEnds(from, to);
        var description = $"block from {from.Name} to {to.Name}";
        var request = LinkFaultRequest.Between("block", description, [from], [to], bothWays: false, new BlockEffect());
        return ApplyAsync(request, cancellationToken);
    }

    public Task<Fault> DelayAsync(Instance from, Instance to, TimeSpan delay, CancellationToken cancellationToken)
    {
        CheckLinkEnds(from, to);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(delay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, MaxDelay);
        var description = string.Create(
            CultureInfo.InvariantCulture, $"delay of {delay.TotalMilliseconds:0.###} ms from {from.Name} to {to.Name}");
        var effect = new DelayEffect(delay, jitter: TimeSpan.Zero);
        var request = LinkFaultRequest.Between("delay", description, [from], [to], bothWays: false, effect);
        return ApplyAsync(request, cancellationToken);
    }

    public Task<Fault> ApplyAsync(LinkFaultRequest request, CancellationToken cancellationToken)
    {
        var description = _host.InstanceHost.Secrets.Apply(request.Description);
        _host.InstanceHost.Use.ThrowIfShared($"The {description}");
        var links = GetLinks(request);
        var fault = new LinkFault(description, request.Scope, request.CreateEffect, _host.InstanceHost.Time)
        {
            Refuses = request.Refuses,
            ResetsOpenConnections = request.ResetsOpenConnections,
            Successor = request.Successor,
            OnFirstEffect = connection => _host.Events.Append(new LinkFaultTookEffect(description, connection)),
        };
        var applied = new AppliedLinkFault(fault, links, new BypassSearch(_host.Spec, _host.Instances, links, request.Scope), _host.Events)
        {
            IsBetweenInstances = request.IsBetweenInstances,
        };

        // Finding the process behind each connection reads files below /proc.
        return Task.Run(
            async () =>
            {
                await applied.ApplyAsync().ConfigureAwait(false);
                return Add(new Fault(_host, request.Kind, request.Instances, description, applied));
            },
            cancellationToken);
    }

    public async Task MoveAddressAsync(Instance server, Func<Task<Instance>> promoteAsync)
    {
        ArgumentNullException.ThrowIfNull(server);
        ArgumentNullException.ThrowIfNull(promoteAsync);
        _host.InstanceHost.Use.ThrowIfShared($"A failover of {server.Name}");
        if (_host.InstanceHost.Use.SharesData)
        {
            throw new InvalidOperationException(
                $"Only the reset undoes a failover of {server.Name}. Use a fixture without TestsShareData for this test.");
        }

        var request = LinkFaultRequest.Of(server.Connections, "failover", detail: null, static () => throw new UnreachableException());
        request = request with { IsFailover = true };
        var links = GetLinks(request);
        var address = GetFirstPort(links, server);
        if (links.Faults.FirstOrDefault(fault => fault.Moves(address)) is { } earlier)
        {
            throw new InvalidOperationException($"The address of {server.Name} can move once in a test, and has done so in the {earlier}.");
        }

        var successor = await promoteAsync().ConfigureAwait(false);
        request = request with
        {
            Description = $"failover of {server.Name} to {successor.Name}",
            Instances = [server, successor],
            Scope = request.Scope with { Port = address.Address.Port },
            Successor = GetFirstPort(links, successor),
        };

        // The roles have changed even if no client connects again, which may be just what the test shows.
        (await ApplyAsync(request, CancellationToken.None).ConfigureAwait(false)).AllowNoEffect();
    }

    public async Task KillSilentlyAsync(Instance server)
    {
        ArgumentNullException.ThrowIfNull(server);
        var request = LinkFaultRequest.Of(server.Connections.Open().Responses(), "drop", "during a kill", static () => new MuteEffect());
        (await ApplyAsync(request with { IsFailover = true }, CancellationToken.None).ConfigureAwait(false)).AllowNoEffect();
        await server.KillAsync().ConfigureAwait(false);
    }

    public bool DisturbsLink(Instance caller, Instance server)
    {
        ArgumentNullException.ThrowIfNull(caller);
        ArgumentNullException.ThrowIfNull(server);
        if (_links is null)
        {
            return false;
        }

        var port = GetFirstPort(_links, server) with { IsForTests = false };
        return _links.Faults.Where(fault => fault is { Successor: null, ResetsOpenConnections: false })
            .Any(fault => fault.Scope.Covers(port, new LinkCaller(caller.Name)) == true);
    }

    /// <summary>Ends all link faults except these. What they hold is never delivered: these connections are reset.</summary>
    /// <returns>What was ended, oldest first.</returns>
    public IReadOnlyList<Fault> DiscardLinkFaultsExcept(IReadOnlyCollection<Fault> faultsToKeep)
    {
        var faults = Active.Where(fault => fault.Applied is AppliedLinkFault && !faultsToKeep.Contains(fault)).ToList();
        if (faults.Count > 0)
        {
            var applied = faults.ConvertAll(fault => (AppliedLinkFault)fault.Applied);
            _links!.Discard(applied.ConvertAll(fault => fault.LinkFault));
            applied.ForEach(fault => fault.MarkHealed());
        }

        return faults;
    }

    private static LinkTarget GetFirstPort(TopologyLinks links, Instance server)
    {
        if (links.Callers.Endpoints.FirstOrDefault(endpoint => endpoint.Name == server.Name) is not { Targets: [var first, ..] })
        {
            throw new InvalidOperationException($"{server.Name} has no link in this topology.");
        }

        return first;
    }

    private static bool IsProcessFault(Fault fault, Instance instance) => fault.Applied is ProcessFault && fault.Instances[0] == instance;

    /// <summary>Only the connections to a server that the library has not launched pass a link, not those that it opens.</summary>
    private static void ThrowIfBypassed(Instance instance, LinkFaultRequest request)
    {
        if (instance.Plan.Upstream?.Obstacle is { } obstacle)
        {
            throw new InvalidOperationException($"The connections to {instance.Name} cannot be disturbed, because {obstacle}.");
        }

        var spec = instance.Plan.Spec;
        var routes = request.Scope.Routes;
        if (spec.IsLaunched || !routes.Any(route => route.From == new LinkCaller(instance.Name) && !HasLaunchedClient(route)))
        {
            return;
        }

        if (spec.External is not null)
        {
            throw new TestSkippedException($"{instance.Name} is external: the connections that it opens cannot be disturbed.");
        }

        throw new NotSupportedException($"A callback has started {instance.Name}, so the connections that it opens have no link.");

        // The server has none of its clients' addresses, so a partition from one of them needs only the other direction.
        bool HasLaunchedClient(LinkRoute route) => routes.Contains(new LinkRoute(new LinkCaller(route.To), instance.Name))
            && request.Instances.First(other => other.Name == route.To).Plan.Spec.IsLaunched;
    }

    private static Task ResumeAsync(Instance instance, CancellationToken cancellationToken) =>
        instance.State == InstanceState.Suspended ? instance.ResumeAsync(cancellationToken) : Task.CompletedTask;

    private List<Fault> FindCuts(Instance one, Instance other) =>
    [
        .. Active.Where(fault => fault.Applied is AppliedLinkFault { IsBetweenInstances: true, LinkFault: var link }
            && link.CreateEffect().HoldsNewConnection
            && (link.Scope.Routes.Contains(new LinkRoute(new LinkCaller(one.Name), other.Name))
                || link.Scope.Routes.Contains(new LinkRoute(new LinkCaller(other.Name), one.Name)))),
    ];

    private TopologyLinks GetLinks(LinkFaultRequest request)
    {
        foreach (var instance in request.Instances)
        {
            _host.Check(instance, "connections");
        }

        foreach (var instance in request.Instances)
        {
            ThrowIfBypassed(instance, request);
        }

        if (_links is null && request.Instances.FirstOrDefault(instance => instance.Plan.Spec.External is not null) is { } external)
        {
            throw new TestSkippedException($"{external.Name} is external, and has no link without [AllowLinkFaults] on the fixture.");
        }

        if (!request.IsBetweenInstances && request.Instances[^1] is { Endpoint: null } server)
        {
            throw new InvalidOperationException($"{server.Name} has no port, so nobody connects to it. Name the server that it uses.");
        }

        var links = _links ?? throw new InvalidOperationException(
            $"The instances of topology '{_host.Spec.Name}' are reached directly, so their connections cannot be disturbed. Ask for "
            + "IFaults in the constructor of the test class, put [AllowLinkFaults] on the class of the fixture, or set the property "
            + "AllowLinkFaults of its spec to true.");
        Doubt.ThrowIfAny(SharedNetworkFaults.FindUnreachable(_host, request).Take(1), static text => new IneffectiveFaultException(text));
        if (!TopologyLinks.CanIdentifyCallers && request.Scope.Routes.Any(route => route.From is { IsInstance: true }))
        {
            throw new TestSkippedException(
                $"The {request.Description} needs Linux, which shows which process has opened a connection. Faults of all connections "
                + "to a server, and of those of the tests, work on every system.");
        }

        return links.IsClosed
            ? throw new InvalidOperationException($"Topology '{_host.Spec.Name}' is no longer running; it has no links.")
            : links;
    }

    private List<Instance> CheckSide(IEnumerable<Instance> side, string parameter)
    {
        ArgumentNullException.ThrowIfNull(side, parameter);
        var distinct = side.Distinct().ToList();
        distinct.ForEach(instance => _host.Check(instance, parameter));
        return distinct.Count > 0 ? distinct : throw new ArgumentException(
            $"A side of the partition is empty. The instances are: {FaultHost.JoinNames(_host.Instances)}.", parameter);
    }

    private void CheckLinkEnds(Instance from, Instance to)
    {
        _host.Check(from, nameof(from));
        _host.Check(to, nameof(to));
        if (from == to)
        {
            throw new ArgumentException($"{from.Name} is both ends of the link; a link has two.", nameof(to));
        }
    }

    private Fault Add(string kind, Instance instance, ProcessFault applied)
    {
        applied.Begin();
        ImmutableInterlocked.Update(ref _active, all => all.RemoveAll(fault => IsProcessFault(fault, instance)));
        return Add(new Fault(_host, kind, [instance], $"{kind} of {instance.Name}", applied));
    }

    private Fault Add(Fault fault)
    {
        ImmutableInterlocked.Update(ref _active, all => all.RemoveAll(other => other.IsHealed).Add(fault));
        if (_host.Events.CurrentTest is not null)
        {
            ImmutableInterlocked.Update(ref _ofTest, all => all.Add(fault));
        }

        return fault;
    }
}
