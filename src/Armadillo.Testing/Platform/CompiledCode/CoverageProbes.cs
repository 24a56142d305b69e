using System.Reflection;
using System.Reflection.Emit;

namespace Armadillo.Testing.CompiledCode;

/// <summary>Recognizes the instructions with which coverage collectors count, so that a method reads the same with them.</summary>
internal static class CoverageProbes
{
    private static readonly string[] _trackerNamespaces =
        ["Coverlet.Core.Instrumentation.Tracker", "Microsoft.CodeCoverage.Instrumentation.Static.Tracker"];

    /// <summary>Returns whether a profiler has added probes in memory. These store to a fixed address, which no compiler does.</summary>
    public static bool AreInMemory(IlInstruction[] body) => Enumerable.Range(2, Math.Max(0, body.Length - 2)).Any(index =>
        body[index].Code == OpCodes.Stind_I1
        && body[index - 1].Constant == 1
        && (body[index - 2].Code == OpCodes.Ldc_I8 || body[index - 2].Code == OpCodes.Ldc_I4));

    /// <summary>Removes the probes that were written into the assembly. A jump to one leads to the instruction after it.</summary>
    public static IlInstruction[] Remove(IlInstruction[] body)
    {
        var kept = new List<IlInstruction>();
        var newIndexes = new int[body.Length];
        var probeEnd = 0;
        for (var index = 0; index < body.Length; index++)
        {
            newIndexes[index] = kept.Count;
            probeEnd = Math.Max(probeEnd, index + MeasureProbe(body.AsSpan(index)));
            if (index >= probeEnd)
            {
                kept.Add(body[index]);
            }
        }

        if (kept.Count == body.Length)
        {
            return body;
        }

        return [.. kept.Select(instruction => instruction with { Targets = [.. instruction.Targets.Select(old => newIndexes[old])] })];
    }

    /// <returns>The number of instructions of the probe with which the code begins; 0 for none.</returns>
    private static int MeasureProbe(ReadOnlySpan<IlInstruction> code) => code switch
    {
        // Coverlet: Tracker.RecordHit(number)
        [{ Constant: not null }, { Callee: { } callee }, ..] when IsOfTracker(callee) => 2,

        // Microsoft: Tracker.Begin[number] = 1
        [{ Member: FieldInfo field }, _, _, _, var store, ..] when store.Code == OpCodes.Stind_I1 && IsOfTracker(field) => 5,
        _ => 0,
    };

    private static bool IsOfTracker(MemberInfo member) => _trackerNamespaces.Contains(member.DeclaringType?.Namespace);
}
