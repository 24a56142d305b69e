using System.Reflection;
using System.Reflection.Emit;

namespace Armadillo.Testing.Sweeps;

/// <summary>One instruction of a compiled method.</summary>
/// <param name="Code">The operation.</param>
/// <param name="Member">The method that it refers to; null for none, and for one that cannot be loaded.</param>
/// <param name="CastType">The type to which it casts, or for which it tests; null for other instructions.</param>
internal sealed record IlInstruction(OpCode Code, MemberInfo? Member, Type? CastType)
{
    /// <summary>The method that it calls; null for other instructions, including one that creates a delegate.</summary>
    public MethodBase? Callee => Code.FlowControl == FlowControl.Call ? Member as MethodBase : null;

    /// <summary>The method for which it creates a delegate; null for other instructions.</summary>
    public MethodBase? DelegateTarget => Callee is null ? Member as MethodBase : null;
}
