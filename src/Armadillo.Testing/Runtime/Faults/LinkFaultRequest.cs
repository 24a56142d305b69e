using System.Text;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Faults;

/// <summary>A fault of links that a test asks for.</summary>
/// <param name="Kind">See <see cref="Fault.Kind"/>.</param>
/// <param name="Description">What and where.</param>
/// <param name="Instances">First those that open the connections, then those that accept them.</param>
/// <param name="Scope">The connections.</param>
/// <param name="CreateEffect">Creates what it does to one direction of a connection.</param>
internal sealed record LinkFaultRequest(
    string Kind, string Description, IReadOnlyList<Instance> Instances, LinkScope Scope, Func<LinkEffect> CreateEffect)
{
    /// <inheritdoc cref="AppliedLinkFault.IsBetweenInstances"/>
    public bool IsBetweenInstances { get; private init; }

    /// <inheritdoc cref="LinkFault.Refuses"/>
    public bool Refuses { get; init; }

    /// <inheritdoc cref="LinkFault.ResetsOpenConnections"/>
    public bool ResetsOpenConnections { get; init; }

    /// <summary>Whether it is a step in moving the address of a server. That is known before the <see cref="Successor"/>.</summary>
    public bool IsFailover { get; init; }

    /// <inheritdoc cref="LinkFault.Successor"/>
    public LinkTarget? Successor { get; init; }

    /// <summary>Creates a fault of the links from some instances to others.</summary>
    public static LinkFaultRequest Between(
        string kind, string description, IReadOnlyList<Instance> from, IReadOnlyList<Instance> to, bool bothWays, LinkEffect effect)
    {
        var scope = new LinkScope([.. GetRoutes(from, to), .. bothWays ? GetRoutes(to, from) : []]);
        return new LinkFaultRequest(kind, description, [.. from, .. to], scope, () => effect) { IsBetweenInstances = true };
    }

    /// <summary>Creates a fault of connections to one server.</summary>
    /// <param name="connections">The connections.</param>
    /// <param name="kind">See <see cref="Fault.Kind"/>.</param>
    /// <param name="detail">Its values, such as <c>200 ms</c>; null for none.</param>
    /// <param name="createEffect">Creates what it does to one direction of a connection.</param>
    public static LinkFaultRequest Of(ConnectionSelection connections, string kind, string? detail, Func<LinkEffect> createEffect)
    {
        ArgumentNullException.ThrowIfNull(connections);
        var server = connections.Server;
        List<LinkRoute> routes = [.. GetRoutes(connections.Callers, [server])];
        if (connections.IncludesTests || routes.Count == 0)
        {
            routes.Add(new LinkRoute(connections.IncludesTests ? LinkCaller.Tests : null, server.Name));
        }

        var scope = new LinkScope(routes)
        {
            Port = connections.PortName is { } name && server.Plan.Upstream is null ? server.Plan.Allocation.GetPort(name) : null,
            Directions = !connections.IncludesResponses ? LinkDirections.Requests
                : !connections.IncludesRequests ? LinkDirections.Responses
                : LinkDirections.Both,
            IsForNewConnections = connections.IsOnlyNew,
            IsForOpenConnections = connections.IsOnlyOpen,
            Count = connections.Count,
            Share = connections.Probability,
            Seed = connections.Seed,
            RequestText = Encoding.UTF8.GetBytes(connections.RequestText ?? ""),
        };
        var description = $"{kind}{(detail is null ? "" : $" ({detail})")} of {connections}";
        return new LinkFaultRequest(kind, description, [.. connections.Callers, server], scope, createEffect);
    }

    private static IEnumerable<LinkRoute> GetRoutes(IReadOnlyList<Instance> from, IReadOnlyList<Instance> to) =>
        from.SelectMany(caller => to.Select(server => new LinkRoute(new LinkCaller(caller.Name), server.Name)));
}
