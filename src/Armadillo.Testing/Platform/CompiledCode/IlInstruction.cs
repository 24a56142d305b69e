using System.Reflection;
using System.Reflection.Emit;

namespace Armadillo.Testing.CompiledCode;

/// <summary>One instruction of a compiled method.</summary>
/// <param name="Code">The operation.</param>
/// <param name="Operand">Its numeric operand; 0 when it has none.</param>
/// <param name="Member">The field or method that it refers to; null for none, and for one that cannot be loaded.</param>
/// <param name="Targets">The indexes of the instructions to which it may jump.</param>
internal sealed record IlInstruction(OpCode Code, int Operand, MemberInfo? Member, IReadOnlyList<int> Targets)
{
    private static readonly OpCode[] _numberedLoads = [OpCodes.Ldloc_0, OpCodes.Ldloc_1, OpCodes.Ldloc_2, OpCodes.Ldloc_3];
    private static readonly OpCode[] _numberedStores = [OpCodes.Stloc_0, OpCodes.Stloc_1, OpCodes.Stloc_2, OpCodes.Stloc_3];

    /// <summary>Its position in bytes, as a stack frame reports it.</summary>
    public int Offset { get; init; }

    /// <summary>The type to which it casts, or for which it tests; null for other instructions.</summary>
    public Type? CastType { get; init; }

    /// <summary>The integer or Boolean constant that it loads; null for other instructions.</summary>
    public int? Constant
    {
        get
        {
            if (Code.Value >= OpCodes.Ldc_I4_M1.Value && Code.Value <= OpCodes.Ldc_I4_8.Value)
            {
                return Code.Value - OpCodes.Ldc_I4_0.Value;
            }

            return Code == OpCodes.Ldc_I4 || Code == OpCodes.Ldc_I4_S ? Operand : null;
        }
    }

    public bool FallsThrough => Code.FlowControl is not (FlowControl.Branch or FlowControl.Return or FlowControl.Throw);

    public bool StoresField => Code == OpCodes.Stsfld || Code == OpCodes.Stfld;

    /// <summary>The method that it calls; null for other instructions, including one that creates a delegate.</summary>
    public MethodBase? Callee => Code.FlowControl == FlowControl.Call ? Member as MethodBase : null;

    /// <summary>The method for which it creates a delegate; null for other instructions.</summary>
    public MethodBase? DelegateTarget => Callee is null ? Member as MethodBase : null;

    public int? LoadedLocal => FindLocal(_numberedLoads, OpCodes.Ldloc, OpCodes.Ldloc_S, OpCodes.Ldloca, OpCodes.Ldloca_S);

    public int? StoredLocal => FindLocal(_numberedStores, OpCodes.Stloc, OpCodes.Stloc_S);

    /// <summary>How many values it takes from the evaluation stack.</summary>
    public int PopCount
    {
        get
        {
            if (Callee is { } callee)
            {
                var hasReceiver = !callee.IsStatic && Code != OpCodes.Newobj;
                return callee.GetParameters().Length + (hasReceiver ? 1 : 0);
            }

            return Code.StackBehaviourPop switch
            {
                StackBehaviour.Pop0 or StackBehaviour.Varpop => 0,
                StackBehaviour.Pop1 or StackBehaviour.Popi or StackBehaviour.Popref => 1,
                StackBehaviour.Popi_popi_popi or StackBehaviour.Popref_popi_pop1 => 3,
                >= StackBehaviour.Popref_popi_popi and <= StackBehaviour.Popref_popi_popref => 3,
                _ => 2,
            };
        }
    }

    /// <summary>How many values it puts on the evaluation stack.</summary>
    public int PushCount => Code.StackBehaviourPush switch
    {
        StackBehaviour.Push0 => 0,
        StackBehaviour.Push1_push1 => 2,
        StackBehaviour.Varpush when Callee is not MethodInfo method || method.ReturnType == typeof(void) => 0,
        _ => 1,
    };

    private int? FindLocal(OpCode[] numbered, params ReadOnlySpan<OpCode> withOperand)
    {
        if (withOperand.Contains(Code))
        {
            return Operand;
        }

        var number = Array.IndexOf(numbered, Code);
        return number < 0 ? null : number;
    }
}
