using Armadillo.Testing.Protocols;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>Tells whether the order of two requests can matter.</summary>
/// <param name="getGroup">Returns the same name for servers that may hold the same data.</param>
/// <param name="schemas">The tables of each server whose kit can read them.</param>
internal sealed class RaceConflicts(Func<string, string> getGroup, IReadOnlyDictionary<string, TableGraph> schemas)
{
    private readonly Dictionary<string, DataUse> _uses = [];

    /// <summary>Stands for a step without a request, in which an action has done something within the application.</summary>
    private readonly DataUse _unknown = new("", RequestKind.Write) { ReachesEverything = true };

    /// <summary>Returns whether nothing proves that two requests can be swapped.</summary>
    public static bool MayConflict(DataUse one, DataUse other) => one.ReachesEverything || other.ReachesEverything
        || (one.Server == other.Server && (MayChange(one, other) || MayChange(other, one)));

    /// <summary>Returns whether two requests name the same data, or name none and go to the same server, and one of them writes.</summary>
    public static bool AreContested(DataUse one, DataUse other)
    {
        if (one.Server != other.Server || (one.Kind != RequestKind.Write && other.Kind != RequestKind.Write))
        {
            return false;
        }

        return one.Named is null || other.Named is null || Changes(one.Named, other.Named) || Changes(other.Named, one.Named);
    }

    /// <summary>Returns the same object for requests that use the same data.</summary>
    public DataUse Resolve(WireRequest? request)
    {
        if (request is null)
        {
            return _unknown;
        }

        var (server, footprint) = (request.Pattern.Server, request.Footprint);
        var names = footprint is null ? "?" : $"{string.Join(' ', footprint.Reads)}|{string.Join(' ', footprint.Writes)}";
        var key = $"{server}|{request.Kind}|{request.Route}|{footprint?.IsComplete}|{footprint?.MayReadEverything}|{names}";
        if (!_uses.TryGetValue(key, out var use))
        {
            use = _uses[key] = new DataUse(getGroup(server), request.Kind)
            {
                Named = footprint,
                Proven = TableGraph.Prove(footprint, schemas.GetValueOrDefault(server)),
                ReachesEverything = request.Route == RequestRoute.Service,
            };
        }

        return use;
    }

    private static bool MayChange(DataUse writer, DataUse other)
    {
        if (writer.Proven is not { } proven)
        {
            return writer.Kind == RequestKind.Write;
        }

        return proven.Writes.Count > 0 && (other.Proven is not { MayReadEverything: false } read || Changes(proven, read));
    }

    private static bool Changes(RequestFootprint writer, RequestFootprint other) =>
        writer.Writes.Any(name => other.Reads.Contains(name) || other.Writes.Contains(name));
}

/// <summary>The data that a request uses.</summary>
/// <param name="server">The group of its server.</param>
/// <param name="kind">What it does.</param>
internal sealed class DataUse(string server, RequestKind kind)
{
    public string Server => server;

    public RequestKind Kind => kind;

    /// <summary>What its text names; null for unknown.</summary>
    public RequestFootprint? Named { get; init; }

    /// <summary>Everything that it can reach; null for unknown.</summary>
    public RequestFootprint? Proven { get; init; }

    /// <summary>Whether it may use other servers too, as a call of another application does.</summary>
    public bool ReachesEverything { get; init; }
}
