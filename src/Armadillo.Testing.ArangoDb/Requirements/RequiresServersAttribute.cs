using Armadillo.Testing.ArangoDb.Requirements;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb;

/// <summary>The test needs a minimum number of servers.</summary>
public sealed class RequiresServersAttribute : RequirementAttribute
{
    /// <summary>Minimum number of agents. Default: 0.</summary>
    public int Agents { get; init; }

    /// <summary>Minimum number of database servers. Default: 0.</summary>
    public int DbServers { get; init; }

    /// <summary>Minimum number of coordinators. Default: 0.</summary>
    public int Coordinators { get; init; }

    /// <inheritdoc/>
    public override Task<string?> FindSkipReasonAsync(RequirementContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(context);
        if (RequiredServers.Find(context, this).Count == 0)
        {
            // The attribute stands on the assembly, and this test uses other servers or none.
            return Task.FromResult<string?>(null);
        }

        (ArangoRole Role, int Wanted)[] minimums = [(ArangoRole.Agent, Agents), (ArangoRole.DbServer, DbServers), (ArangoRole.Coordinator, Coordinators)];
        var missing = minimums
            .Select(w => (w.Role, w.Wanted, Available: context.Topologies.Sum(t => t.GetInstancesByRole(w.Role.ToRoleName()).Count)))
            .Where(w => w.Available < w.Wanted)
            .Select(w => $"{w.Role}: {w.Wanted} needed, {w.Available} available");
        var text = string.Join("; ", missing);
        return Task.FromResult(text.Length == 0 ? null : $"the test needs more servers: {text}");
    }
}
