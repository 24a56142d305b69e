using System.Data;
using System.Reflection;
using System.Runtime.CompilerServices;
using Armadillo.Testing.CompiledCode;

namespace Armadillo.Testing.Inference;

/// <summary>What a stack proves about the caller and some guarded work.</summary>
internal enum CallerPlace
{
    Unknown,

    /// <summary>The caller is no part of the work.</summary>
    Outside,

    /// <summary>The caller is the work, which cannot have written anything yet.</summary>
    AtStart,

    Inside,
}

/// <summary>Tells the requests of the work behind one guard from the other requests of a set-up.</summary>
/// <param name="calls">The code of the run.</param>
/// <param name="search">Knows its statements.</param>
/// <param name="searchLock">Protects both.</param>
internal sealed class WorkLocator(CallGraph calls, GuardSearch search, Lock searchLock)
{
    private readonly List<CodeRange> _ranges = [];

    /// <summary>The calls that lead to the work.</summary>
    private readonly List<CodeRange> _entrances = [];
    private bool _hasUnknownRange;
    private bool? _isSynchronous;

    /// <summary>The methods that the work calls, directly or not.</summary>
    private List<MethodBase> Callees => field ??= FindCallees();

    /// <summary>The entrances in methods that the work does not call itself.</summary>
    private List<CodeRange> OuterEntrances => field ??= FindOuterEntrances();

    /// <param name="range">The code with which the work begins; null when it is not known.</param>
    /// <param name="entrances">The calls that lead to it.</param>
    public void Add(CodeRange? range, IEnumerable<CodeRange> entrances)
    {
        _entrances.AddRange(entrances);
        if (range is null)
        {
            _hasUnknownRange = true;
        }
        else
        {
            _ranges.Add(range);
        }
    }

    /// <param name="callers">The callers, innermost first.</param>
    /// <param name="mayRunBesideSetUp">Whether they may belong to a background service.</param>
    public CallerPlace Locate(List<RunningMethod> callers, bool mayRunBesideSetUp)
    {
        if (_hasUnknownRange)
        {
            return CallerPlace.Unknown;
        }

        lock (searchLock)
        {
            var statements = callers.Where(HasOwnCode).Select(frame => search.FindStatement(frame.Method, frame.Offset)).ToList();
            var outermost = statements.FindLastIndex(statement => _ranges.Exists(statement.Overlaps));
            if (outermost >= 0)
            {
                var start = _ranges.Where(statements[outermost].Overlaps).Min(range => range.First);
                var isAtStart = IsFirstEffect(statements[outermost], start)
                    && statements.Take(outermost).All(statement => IsFirstEffect(statement, start: 0))
                    && Enumerable.Range(0, outermost).All(index => CallsOnce(statements[index + 1], statements[index]));
                return isAtStart ? CallerPlace.AtStart : CallerPlace.Inside;
            }

            if (statements.Find(statement => OuterEntrances.Exists(statement.IsInMethodOf)) is { } nearest)
            {
                // At an entrance, the runtime may have inlined the work.
                return OuterEntrances.Exists(nearest.Overlaps) ? CallerPlace.Unknown : CallerPlace.Outside;
            }

            // Synchronous work would be on the stack of each of its requests.
            _isSynchronous ??= !Callees.Exists(MayLeaveThread);
            return _isSynchronous.Value && !mayRunBesideSetUp ? CallerPlace.Outside : CallerPlace.Unknown;
        }
    }

    private static bool IsAwaitable(Type? type) => type?.GetMember(nameof(Task.GetAwaiter)).Length > 0;

    private static bool PreparesCommand(MethodInfo method) =>
        method.ReturnType.IsAssignableTo(typeof(IDbCommand)) || method.ReturnType.IsAssignableTo(typeof(IDataParameter));

    /// <summary>An async method is on the stack twice until its first await, and only its state machine has the code.</summary>
    private bool HasOwnCode(RunningMethod frame) =>
        calls.IsUserCode(frame.Method) && !frame.Method.IsDefined(typeof(StateMachineAttribute), inherit: false);

    private bool StartsApplication(MethodBase method) =>
        !calls.IsUserCode(method) && ServerEffects.Of(method) == ServerEffect.StartsApplication;

    /// <summary>Returns whether nothing from an offset on can have written before the call that is running in a statement.</summary>
    private bool IsFirstEffect(CodeRange statement, int start)
    {
        var body = calls.Read(statement.Method);
        var passed = new CodeRange(statement.Method, start, statement.Last);
        var isInLoop = body.Any(later => later.Offset >= statement.First && later.Targets.Select(index => body[index])
            .Any(target => target.Offset <= later.Offset && passed.Contains(target)));
        var effects = body.Where(passed.Contains).Where(HasEffect).ToList();
        if (isInLoop || !effects.TrueForAll(statement.Contains))
        {
            return false;
        }

        var callees = effects.Select(instruction => instruction.Callee).OfType<MethodBase>().ToList();
        return callees.Count <= 1 && !callees.Exists(StartsApplication);
    }

    /// <summary>A method of a package between two frames, such as <c>ForEach</c>, may have called the inner one before.</summary>
    private bool CallsOnce(CodeRange outer, CodeRange inner) => calls.Read(outer.Method).Where(outer.Contains)
        .Select(instruction => instruction.Callee).OfType<MethodBase>()
        .Any(callee => GuardSearch.TakesFactory(callee) || inner.IsInMethodOf(new CodeRange(callee)));

    private bool HasEffect(IlInstruction instruction)
    {
        if (instruction.Callee is MethodInfo method && !calls.IsUserCode(method) && PreparesCommand(method))
        {
            return false;
        }

        return calls.FindEffect(instruction) != ServerEffect.None;
    }

    private bool MayLeaveThread(MethodBase method)
    {
        var type = method.DeclaringType;
        if (IsAwaitable(type) || IsAwaitable((method as MethodInfo)?.ReturnType) || StartsApplication(method))
        {
            return true;
        }

        if (calls.IsUserCode(method))
        {
            return method is { IsVirtual: true, IsFinal: false };
        }

        Type?[] schedulers = [typeof(Thread), typeof(ThreadPool), typeof(Parallel), typeof(ParallelEnumerable)];
        var runsUnknownCode = method.Name == nameof(Action.Invoke);
        return runsUnknownCode || schedulers.Contains(type);
    }

    private List<MethodBase> FindCallees()
    {
        var direct = _ranges.SelectMany(range => calls.Read(range.Method).Where(range.Contains))
            .Select(instruction => instruction.Member).OfType<MethodBase>().Distinct().ToList();
        return [.. direct.Union(direct.SelectMany(calls.ReadWithCallees).Select(instruction => instruction.Member).OfType<MethodBase>())];
    }

    private List<CodeRange> FindOuterEntrances()
    {
        var called = Callees.Where(calls.IsUserCode).Select(method => new CodeRange(method)).ToList();
        return _entrances.FindAll(entrance => !called.Exists(entrance.IsInMethodOf));
    }
}
