using System.Reflection;
using Armadillo.Testing.CompiledCode;

namespace Armadillo.Testing.Inference;

/// <summary>Consecutive instructions of a method.</summary>
/// <param name="method">The method.</param>
/// <param name="first">The lowest offset.</param>
/// <param name="last">The highest offset.</param>
internal sealed class CodeRange(MethodBase method, int first = 0, int last = int.MaxValue)
{
    /// <summary>The method as it appears on the stack.</summary>
    public MethodBase Method { get; } = IlReader.FindCompiled(method);

    public int First => first;

    public int Last => last;

    public bool Contains(IlInstruction instruction) => instruction.Offset >= first && instruction.Offset <= last;

    public bool IsInMethodOf(CodeRange other) => Method.HasSameMetadataDefinitionAs(other.Method);

    public bool Overlaps(CodeRange other) => IsInMethodOf(other) && first <= other.Last && other.First <= last;
}
