using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>
/// A requirement of a test. If it is not met, the test is skipped with the reason. Put subclasses on a test method,
/// a test class or an assembly; all of them must be met. Needs <c>[assembly: ArmadilloTestFramework]</c>, for NUnit and TUnit <c>[assembly: ArmadilloTests]</c>,
/// for MSTest <c>[TopologyTests]</c> on the class.
/// </summary>
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Class | AttributeTargets.Assembly, AllowMultiple = true)]
public abstract class RequirementAttribute : Attribute
{
    /// <summary>
    /// Whether the requirement also skips the one-time set-up of an NUnit class. Override it for one that no set-up can fulfill, such as
    /// a feature of the server's build. Default: false.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public virtual bool IsCheckedBeforeSetUp => false;

    /// <summary>Whether the attribute stands on the assembly.</summary>
    internal bool IsOnAssembly { get; set; }

    /// <summary>Checks whether the requirement is met.</summary>
    /// <param name="context">The topologies of the test.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    /// <returns>The reason why the requirement is not met, or <see langword="null"/> if it is met.</returns>
    public abstract Task<string?> FindSkipReasonAsync(RequirementContext context, CancellationToken cancellationToken);
}
