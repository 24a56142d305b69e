using System.Reflection;
using System.Reflection.Emit;
using Armadillo.Testing.CompiledCode;

namespace Armadillo.Testing.Inference;

/// <summary>A field that makes later runs of some code skip a call which can write to a server.</summary>
/// <param name="Field">The field.</param>
/// <param name="RemainingWork">What the guarded code still does after it has set the field.</param>
/// <param name="Method">The method that checks the field.</param>
/// <param name="EndOffset">The offset of the last guarded call in that method.</param>
internal sealed record GuardField(FieldInfo Field, ServerEffect RemainingWork, MethodBase Method, int EndOffset)
{
    /// <summary>The most that the guarded code can do.</summary>
    public ServerEffect Work { get; init; } = ServerEffect.MayWrite;

    /// <summary>Whether the code checks the <c>Authorization</c> header of the client in the field, and not the field itself.</summary>
    public bool IsLogin { get; init; }

    /// <summary>The code that is on the stack when the guarded work begins; null when it is not known.</summary>
    public CodeRange? Range { get; init; }

    /// <summary>Whether the code depends on the field without setting it. That is guarded work only if other code sets the field.</summary>
    public bool OnlyChecks { get; init; }
}

/// <summary>
/// Finds the guard fields of methods. A field that each run assigns, counts up or appends to is none, because it skips nothing. It is not
/// thread-safe.
/// </summary>
internal sealed class GuardSearch(CallGraph calls)
{
    private const BindingFlags Constructors = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    private readonly Dictionary<MethodBase, FieldFlow> _flows = [];
    private readonly Dictionary<MethodBase, List<GuardField>> _guards = [];

    public List<GuardField> Find(MethodBase method)
    {
        if (!_guards.TryGetValue(method, out var guards))
        {
            _guards[method] = guards = [.. calls.Read(method).SelectMany((_, index) => FindAt(method, index))];
        }

        return guards;
    }

    /// <summary>Returns the constant that a number or flag has until the work is done, such as 1 for <c>_isFirst = true</c>.</summary>
    public int FindInitialValue(FieldInfo field) =>
        ReadInitializer(field).LastOrDefault(instruction => instruction.Code != OpCodes.Conv_I8)?.Constant ?? 0;

    /// <summary>Returns the statement at an offset, or the next one if that is the offset of a coverage probe.</summary>
    public CodeRange FindStatement(MethodBase method, int offset)
    {
        if (offset < 0 || Array.Find(calls.Read(method), other => other.Offset >= offset) is not { } instruction)
        {
            return new CodeRange(method);
        }

        var (first, last) = GetFlow(method).FindStatement(instruction.Offset);
        return new CodeRange(method, first, last);
    }

    /// <summary>Returns the indexes of the instructions that can follow one side of a branch before the branch runs again.</summary>
    private static HashSet<int> FindFollowers(IlInstruction[] body, int branch, int side)
    {
        var found = new HashSet<int>();
        var pending = new Stack<int>([side]);
        while (pending.TryPop(out var index))
        {
            if (index == branch || !found.Add(index))
            {
                continue;
            }

            foreach (var next in body[index].FallsThrough ? body[index].Targets.Append(index + 1) : body[index].Targets)
            {
                pending.Push(next);
            }
        }

        return found;
    }

    /// <summary>Returns whether a method takes a place for a value and a factory for it, as <c>LazyInitializer</c> does.</summary>
    public static bool TakesFactory(MethodBase method)
    {
        var types = Array.ConvertAll(method.GetParameters(), parameter => parameter.ParameterType);
        var takesPlace = method.Name is "GetOrAdd" or "GetOrCreate" or "GetOrCreateAsync"
            || Array.Exists(types, type => type.IsByRef);
        return takesPlace && Array.Exists(types, type => type.IsAssignableTo(typeof(Delegate)));
    }

    /// <summary>The work of a lazy value does not run where the value is assigned.</summary>
    private static bool RunsWhenRead(FieldInfo field) =>
        FieldGuard.IsDeferred(field.FieldType) && !field.FieldType.IsAssignableTo(typeof(Task));

    /// <summary>Work in several parts has no known start, because its first part may write unseen.</summary>
    private static GuardField CheckOnly(FieldInfo field, MethodBase method, int offset) =>
        new(field, ServerEffect.None, method, offset) { OnlyChecks = true };

    private bool TakesCondition(MethodBase method) =>
        calls.IsUserCode(method) && Array.Exists(method.GetParameters(), parameter => parameter.ParameterType == typeof(bool));

    private IEnumerable<GuardField> FindAt(MethodBase method, int index)
    {
        var body = calls.Read(method);
        switch (body[index])
        {
            case { Code.FlowControl: FlowControl.Cond_Branch, Targets: [var target] }:
                return ListCheckedStates(method, index).SelectMany(state => FindAtBranch(method, state, index, target));
            case { Member: FieldInfo field, StoresField: false } when FindInitialWork(field) != ServerEffect.None:
                var read = new GuardField(field, ServerEffect.None, method, body[index].Offset);
                return [read with { Work = FindInitialWork(field), Range = FindInitialRange(field) }];
            case { Callee: { } callee } when TakesFactory(callee):
                var factory = body.Take(index).LastOrDefault(other => other.DelegateTarget is not null);
                if (factory is not null && calls.FindEffect(factory) == ServerEffect.None)
                {
                    return [];
                }

                // Unlike those of .NET, a method of the user may set the field before it calls the factory.
                var remainingWork = calls.IsUserCode(callee) ? ServerEffect.MayWrite : ServerEffect.None;
                return GetInputs(method, index).Select(field => new GuardField(field, remainingWork, method, body[index].Offset)
                {
                    Range = RunsWhenRead(field) ? null : FindStatement(method, body[index].Offset),
                });
            case { Callee: { } callee } when TakesCondition(callee) && calls.FindEffect(body[index]) != ServerEffect.None:
                return GetInputs(method, index).Select(field => CheckOnly(field, method, body[index].Offset));
            default:
                return [];
        }
    }

    private IEnumerable<CheckedState> ListCheckedStates(MethodBase method, int branch)
    {
        var fields = GetInputs(method, branch).Select(field => new CheckedState(field, IsLogin: false));
        var before = calls.Read(method).Take(branch);
        if (before.LastOrDefault(other => other.Callee is not null)?.Callee!.Name != "get_Authorization")
        {
            return fields;
        }

        // The flow loses a field that the method has assigned, as with `_client ??= CreateClient()`.
        var lastClient = before.Select(other => other.Member).OfType<FieldInfo>()
            .Where(field => field.FieldType == typeof(HttpClient) && calls.IsUserField(field)).TakeLast(1);
        return fields.Concat(GetInputs(method, branch).Union(lastClient).Select(field => new CheckedState(field, IsLogin: true)));
    }

    private IEnumerable<GuardField> FindAtBranch(MethodBase method, CheckedState state, int branch, int target)
    {
        var body = calls.Read(method);
        var field = state.Field;
        var ofJump = FindFollowers(body, branch, target);
        var ofNext = FindFollowers(body, branch, branch + 1);
        foreach (var block in new[] { ofJump.Except(ofNext).Order().ToList(), ofNext.Except(ofJump).Order().ToList() })
        {
            var work = block.ConvertAll(index => body[index]).FindAll(instruction => calls.FindEffect(instruction) != ServerEffect.None);
            if (work.Count == 0)
            {
                continue;
            }

            // `if (Done.Add(name))` sets the field in its condition, and `_x = _x ?? Create()` right after the block.
            var isSetFirst = Trace(method, Enumerable.Range(0, branch), state, []).IsSet;
            var inBlock = Trace(method, block, state, [], new Progress(isSetFirst, ServerEffect.None));
            var rest = Enumerable.Range(0, body.Length).Skip(block[^1] + 1);
            var afterBlock = field.FieldType == typeof(bool) ? rest : rest.Take(1).Where(index => body[index].StoresField);
            if (inBlock.IsSet || Trace(method, afterBlock, state, []).IsSet)
            {
                // A delegate runs at some later call of the block.
                var end = work.Exists(instruction => instruction.Callee is null) ? body[block[^1]] : work[^1];

                // Its exception handlers follow no branch. Where the flag is set later, the work counts as running until then.
                var handlers = rest.TakeWhile(index => !ofJump.Contains(index) && !ofNext.Contains(index));
                var last = (inBlock.IsSet ? handlers : afterBlock).LastOrDefault(block[^1]);
                yield return new GuardField(field, inBlock.RemainingWork, method, end.Offset)
                {
                    Work = work.Max(calls.FindEffect),
                    IsLogin = state.IsLogin,
                    Range = RunsWhenRead(field) ? null : new CodeRange(method, body[block[0]].Offset, body[last].Offset),
                };
            }
            else
            {
                yield return CheckOnly(field, method, work[^1].Offset);
            }
        }
    }

    /// <summary>Goes through instructions and into their calls, to find out whether they set a field and what they do afterwards.</summary>
    private Progress Trace(
        MethodBase method, IEnumerable<int> indexes, CheckedState state, HashSet<MethodBase> visited, Progress progress = default)
    {
        const int MaxMethods = 500;
        var body = calls.Read(method);
        foreach (var index in indexes)
        {
            if (progress.IsSet)
            {
                progress = progress.Add(calls.FindEffect(body[index]));
            }
            else if (state.IsLogin ? body[index].Callee?.Name == "set_Authorization" : Sets(method, index, state.Field))
            {
                progress = progress with { IsSet = true };
            }
            else if (body[index].Member is MethodBase callee && calls.IsUserCode(callee) && visited.Count < MaxMethods
                && !(callee.IsSpecialName && Clears(body, index, state.Field)) && visited.Add(callee))
            {
                progress = Trace(callee, Enumerable.Range(0, calls.Read(callee).Length), state, visited);
            }
        }

        return progress;
    }

    private bool Sets(MethodBase method, int index, FieldInfo field)
    {
        var body = calls.Read(method);
        if (body[index].StoresField)
        {
            return field.Equals(body[index].Member) && !Clears(body, index, field);
        }

        var changesArgument = body[index].Callee is
        {
            Name: "Add" or "AddRange" or "TryAdd" or "set_Item" or "Exchange" or "CompareExchange" or "Increment" or "Write"
                or "SetResult" or "TrySetResult",
        } callee && !calls.IsUserCode(callee);
        return changesArgument && GetInputs(method, index).Contains(field);
    }

    /// <summary>Returns whether the value of an assignment is the initial one, as in a teardown that deletes a row and its ID.</summary>
    private bool Clears(IlInstruction[] body, int index, FieldInfo field)
    {
        var value = body.Take(index).LastOrDefault(other => other.Code != OpCodes.Volatile);
        return value?.Code == OpCodes.Ldnull || value?.Constant == FindInitialValue(field);
    }

    /// <summary>Returns what the task or the lazy value in a field can do.</summary>
    private ServerEffect FindInitialWork(FieldInfo field)
    {
        var isDeferred = calls.IsUserField(field) && FieldGuard.IsDeferred(field.FieldType);
        return isDeferred ? ReadInitializer(field).Select(calls.FindEffect).DefaultIfEmpty().Max() : ServerEffect.None;
    }

    /// <summary>Returns the factory of a lazy value, or the initializer that starts a task.</summary>
    private CodeRange? FindInitialRange(FieldInfo field)
    {
        var initializer = ReadInitializer(field);
        if (!RunsWhenRead(field))
        {
            var type = field.DeclaringType!;
            return field.IsStatic ? new CodeRange(type.TypeInitializer!, initializer[0].Offset, initializer[^1].Offset) : null;
        }

        var work = Array.FindAll(initializer, instruction => calls.FindEffect(instruction) != ServerEffect.None);
        return work is [{ DelegateTarget: { IsVirtual: false } factory }] && calls.IsUserCode(factory) ? new CodeRange(factory) : null;
    }

    /// <summary>Returns the instructions of a constructor that compute the first value of a field.</summary>
    private IlInstruction[] ReadInitializer(FieldInfo field)
    {
        foreach (var constructor in field.DeclaringType!.GetConstructors(Constructors).Where(other => other.IsStatic == field.IsStatic))
        {
            var body = calls.Read(constructor);
            var end = Array.FindIndex(body, other => other.StoresField && field.Equals(other.Member));
            if (end > 0)
            {
                var previous = Array.FindLastIndex(body, end - 1, StoresUserField);
                return [.. body[(previous + 1)..end].Where(other => other.Code != OpCodes.Volatile)];
            }
        }

        return [];
    }

    private bool StoresUserField(IlInstruction instruction) =>
        instruction is { StoresField: true, Member: FieldInfo field } && calls.IsUserField(field);

    private IReadOnlySet<FieldInfo> GetInputs(MethodBase method, int index) => GetFlow(method).GetInputs(index);

    private FieldFlow GetFlow(MethodBase method)
    {
        if (!_flows.TryGetValue(method, out var flow))
        {
            _flows[method] = flow = new FieldFlow(calls, calls.Read(method));
        }

        return flow;
    }

    /// <summary>What a branch depends on: a field, or the <c>Authorization</c> header of the client in it.</summary>
    private readonly record struct CheckedState(FieldInfo Field, bool IsLogin);

    private readonly record struct Progress(bool IsSet, ServerEffect RemainingWork)
    {
        public Progress Add(ServerEffect effect) => effect > RemainingWork ? this with { RemainingWork = effect } : this;
    }
}
