using System.Diagnostics;
using System.Reflection;

namespace Armadillo.Testing.RunOnce;

/// <summary>The code of one class that a guard limits to one run.</summary>
internal sealed class GuardedCode
{
    /// <summary>For each method that contains or calls that code, the offset of the last instruction that does.</summary>
    private readonly Dictionary<MethodBase, int> _ends = [];

    /// <summary>What the code still does after it has set the guard.</summary>
    public ServerEffect RemainingWork { get; private set; }

    /// <summary>Adds one place at which the guard is checked.</summary>
    /// <param name="place">The place.</param>
    /// <param name="callers">The calls of each method.</param>
    public void Add(GuardField place, ILookup<MethodBase, (MethodBase Caller, int Offset)> callers)
    {
        // A task shows by itself when the work is done.
        if (place.RemainingWork == ServerEffect.None || FieldGuard.IsDeferred(place.Field.FieldType))
        {
            return;
        }

        RemainingWork = place.RemainingWork > RemainingWork ? place.RemainingWork : RemainingWork;
        var pending = new Queue<(MethodBase Method, int Offset)>([(place.Method, place.EndOffset)]);
        while (pending.TryDequeue(out var end))
        {
            var compiled = IlReader.FindCompiled(end.Method);
            if (_ends.TryAdd(compiled, end.Offset))
            {
                callers[end.Method].ToList().ForEach(pending.Enqueue);
            }

            _ends[compiled] = Math.Max(_ends[compiled], end.Offset);
        }
    }

    /// <summary>Returns whether the stack proves that the caller has left the code behind. After an await, it may prove nothing.</summary>
    public bool IsBehindCaller()
    {
        var arePast = (
            from frame in new StackTrace().GetFrames()
            from end in _ends
            where frame.GetMethod() is { DeclaringType: not null } method && end.Key.HasSameMetadataDefinitionAs(method)
            select frame.GetILOffset() > end.Value).ToList();
        return arePast.Count > 0 && !arePast.Contains(false);
    }
}
