using System.Reflection;
using Armadillo.Testing.CompiledCode;

namespace Armadillo.Testing.Inference;

/// <summary>The code of one class that a guard limits to one run.</summary>
internal sealed class GuardedCode(WorkLocator locator)
{
    /// <summary>For each method that contains or calls that code, the offset of the last instruction that does.</summary>
    private readonly Dictionary<MethodBase, int> _ends = [];

    /// <summary>What the code still does after it has set the guard.</summary>
    public ServerEffect RemainingWork { get; private set; }

    public WorkLocator Locator => locator;

    /// <summary>Adds one place at which the guard is checked.</summary>
    /// <param name="place">The place.</param>
    /// <param name="callers">The calls of each method.</param>
    public void Add(GuardField place, ILookup<MethodBase, (MethodBase Caller, int Offset)> callers)
    {
        var entrances = ListEntrances(place, callers);
        locator.Add(place.Range, entrances);

        // A task shows by itself when the work is done.
        if (place.RemainingWork == ServerEffect.None || FieldGuard.IsDeferred(place.Field.FieldType))
        {
            return;
        }

        RemainingWork = place.RemainingWork > RemainingWork ? place.RemainingWork : RemainingWork;
        foreach (var entrance in entrances)
        {
            _ends[entrance.Method] = Math.Max(_ends.GetValueOrDefault(entrance.Method), entrance.Last);
        }
    }

    /// <summary>Returns whether the stack proves that the caller has left the code behind. After an await, it may prove nothing.</summary>
    public bool IsBehindCaller()
    {
        var arePast = (
            from frame in CallStack.Read()
            from end in _ends
            where end.Key.HasSameMetadataDefinitionAs(frame.Method)
            select frame.Offset > end.Value).ToList();
        return arePast.Count > 0 && !arePast.Contains(false);
    }

    /// <summary>Returns the last guarded call at a place, and each call that leads there.</summary>
    private static List<CodeRange> ListEntrances(GuardField place, ILookup<MethodBase, (MethodBase Caller, int Offset)> callers)
    {
        var entrances = new List<CodeRange>();
        var visited = new HashSet<MethodBase>();
        var pending = new Queue<(MethodBase Method, int Offset)>([(place.Method, place.EndOffset)]);
        while (pending.TryDequeue(out var call))
        {
            entrances.Add(new CodeRange(call.Method, call.Offset, call.Offset));
            if (visited.Add(call.Method))
            {
                callers[call.Method].ToList().ForEach(pending.Enqueue);
            }
        }

        return entrances;
    }
}
