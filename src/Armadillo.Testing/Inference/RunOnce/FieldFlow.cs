using System.Collections.Immutable;
using System.Reflection;
using Armadillo.Testing.CompiledCode;

namespace Armadillo.Testing.Inference;

/// <summary>Follows the values that fields had when a method was called through its evaluation stack and local variables.</summary>
internal sealed class FieldFlow
{
    private readonly CallGraph _calls;
    private readonly ImmutableHashSet<FieldInfo>[] _inputs;
    private readonly HashSet<FieldInfo> _overwritten = [];
    private readonly List<int> _statementOffsets = [];

    /// <summary>By the number of a local variable, or by its field in a state machine.</summary>
    private readonly Dictionary<object, ImmutableHashSet<FieldInfo>> _locals = [];

    /// <summary>The jumps to instructions that are still to come.</summary>
    private readonly List<Jump> _jumps = [];
    private List<ImmutableHashSet<FieldInfo>> _stack = [];

    public FieldFlow(CallGraph calls, IlInstruction[] body)
    {
        _calls = calls;
        _inputs = new ImmutableHashSet<FieldInfo>[body.Length];
        for (var index = 0; index < body.Length; index++)
        {
            Execute(body[index], index);
        }
    }

    /// <summary>Returns the fields on which the operands of an instruction depend.</summary>
    public IReadOnlySet<FieldInfo> GetInputs(int index) => _inputs[index];

    /// <summary>
    /// Returns the offsets around an instruction between which the evaluation stack is never empty. A stack frame is no more exact.
    /// </summary>
    public (int First, int Last) FindStatement(int offset)
    {
        var next = _statementOffsets.FindIndex(start => start > offset);
        return (_statementOffsets.FindLast(start => start <= offset), next < 0 ? int.MaxValue : _statementOffsets[next] - 1);
    }

    private void Execute(IlInstruction instruction, int index)
    {
        var arrivals = _jumps.FindAll(jump => jump.Target == index);
        _jumps.RemoveAll(jump => jump.Target <= index);
        arrivals.ForEach(MergeStack);
        if (_stack.Count == 0)
        {
            _statementOffsets.Add(instruction.Offset);
        }

        var inputs = _inputs[index] = Pop(instruction.PopCount);
        var result = Evaluate(instruction, inputs);
        if (instruction.Constant is 0 or 1)
        {
            // A debug build computes `a && b` by jumping to a constant.
            result = [.. arrivals.SelectMany(jump => jump.Condition)];
        }

        _stack.AddRange(Enumerable.Repeat(result, instruction.PushCount));
        _jumps.AddRange(instruction.Targets.Select(target => new Jump(target, [.. _stack], inputs)));
        if (!instruction.FallsThrough)
        {
            _stack.Clear();
        }
    }

    private void MergeStack(Jump jump) =>
        _stack = [.. jump.Stack.Select((fields, depth) => fields.Union(_stack.ElementAtOrDefault(depth) ?? []))];

    private ImmutableHashSet<FieldInfo> Pop(int count)
    {
        var remaining = Math.Max(0, _stack.Count - count);
        ImmutableHashSet<FieldInfo> popped = [.. _stack.Skip(remaining).SelectMany(fields => fields)];
        _stack.RemoveRange(remaining, _stack.Count - remaining);
        return popped;
    }

    private ImmutableHashSet<FieldInfo> Evaluate(IlInstruction instruction, ImmutableHashSet<FieldInfo> inputs)
    {
        switch (instruction)
        {
            case { Member: FieldInfo field, StoresField: true }:
                _overwritten.Add(field);
                _locals[field] = inputs;
                return [];
            case { Member: FieldInfo field } when _calls.IsUserField(field):
                return _overwritten.Contains(field) ? [] : [field];
            case { Member: FieldInfo field }:
                return _locals.GetValueOrDefault(field, []);
            case { StoredLocal: { } local }:
                _locals[local] = inputs;
                return [];
            case { LoadedLocal: { } local }:
                return _locals.GetValueOrDefault(local, []);
            case { Callee: { } callee }:
                return EvaluateCall(instruction, callee, inputs);
            default:
                return inputs;
        }
    }

    private ImmutableHashSet<FieldInfo> EvaluateCall(IlInstruction call, MethodBase callee, ImmutableHashSet<FieldInfo> inputs)
    {
        // A server decides about its response, and the branch of an await skips nothing.
        if (callee.Name == nameof(Task.GetAwaiter) || _calls.FindEffect(call) != ServerEffect.None)
        {
            return [];
        }

        var accesses = _calls.ReadWithCallees(callee)
            .Where(other => other.Member is FieldInfo field && _calls.IsUserField(field))
            .ToLookup(other => other.StoresField, other => (FieldInfo)other.Member!);
        var result = inputs.Union(accesses[false].Except(_overwritten));
        _overwritten.UnionWith(accesses[true]);
        return result;
    }

    private sealed record Jump(int Target, List<ImmutableHashSet<FieldInfo>> Stack, ImmutableHashSet<FieldInfo> Condition);
}
