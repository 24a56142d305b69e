using System.ComponentModel;
using System.Globalization;
using System.Text;
using Armadillo.Testing.Network;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Kits;

/// <summary>
/// A topology whose ports are leased, directories created and command lines built, but whose processes have not started. Dispose the plan
/// to release its ports and its directory.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TopologyPlan : IDisposable
{
    private readonly IReadOnlyList<PortLease> _leases;

    internal TopologyPlan(TopologySpec spec, Workspace workspace, IReadOnlyList<InstancePlan> instances, IReadOnlyList<PortLease> leases)
    {
        Spec = spec;
        Workspace = workspace;
        Instances = instances;
        _leases = leases;
    }

    /// <summary>The spec.</summary>
    public TopologySpec Spec { get; }

    /// <summary>The topology's directory.</summary>
    public Workspace Workspace { get; }

    /// <summary>The instances in the order of the spec.</summary>
    public IReadOnlyList<InstancePlan> Instances { get; }

    /// <summary>Whether an earlier run has started the servers.</summary>
    internal bool IsContinued { get; init; }

    /// <summary>Describes the plan as text: one block for each instance, without secrets.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        text.AppendLine(CultureInfo.InvariantCulture, $"topology {Spec.Name} in {Workspace.Directory}");
        foreach (var instance in Instances)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"  {instance.Spec.Name} ({instance.Spec.Role}) at {instance.Endpoint?.Authority ?? "no port"}{DescribePeerAddress(instance)}");
            if (instance.Spec.DependsOn.Count > 0)
            {
                text.AppendLine(CultureInfo.InvariantCulture, $"    after {string.Join(", ", instance.Spec.DependsOn)}");
            }

            text.AppendLine(CultureInfo.InvariantCulture, $"    ready when {instance.Spec.Readiness.Description}");
            text.AppendLine(CultureInfo.InvariantCulture, $"    {instance.CommandLine}");
        }

        var mask = new SecretMask(Workspace.Directory);
        mask.AddFiles();
        foreach (var instance in Instances)
        {
            instance.AddSecretsTo(mask);
        }

        return mask.Apply(text.ToString());
    }

    /// <summary>Releases the ports and the directory.</summary>
    public void Dispose()
    {
        ReleasePorts();
        Workspace.DeleteUnlessKept();
        Task.WhenAll(Instances.Select(instance => instance.ReleaseLeaseAsync())).GetAwaiter().GetResult();
    }

    private static string DescribePeerAddress(InstancePlan instance) =>
        instance.PeerEndpoint == instance.Endpoint ? "" : $", for other instances at {instance.PeerEndpoint!.Authority}";

    internal void ReleasePorts(IEnumerable<int>? ports = null)
    {
        foreach (var lease in _leases.Where(lease => ports?.Contains(lease.Port) != false))
        {
            lease.Dispose();
        }
    }
}
