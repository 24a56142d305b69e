using System.Runtime.InteropServices;

namespace Armadillo.Testing.Chaos.Checking;

/// <summary>
/// The real-time order of the operations of one key. The <em>position</em> of an operation that has succeeded is its rank by end time. The
/// <em>window</em> of a position holds the operations that are in progress at that end; only they can be linearized next.
/// </summary>
internal sealed class OperationOrder
{
    private const int BytesPerPosition = 32;

    private readonly List<int> _windows = [];
    private readonly int[] _windowStarts;

    private OperationOrder(int[] succeeded, bool[] isReadOnly, List<UnknownOperation[]> unknown)
    {
        (Succeeded, IsReadOnly, UnknownGroups) = (succeeded, isReadOnly, unknown);
        (Slots, _windowStarts) = (new int[succeeded.Length], new int[succeeded.Length + 1]);
    }

    /// <summary>The index of the operation at each position.</summary>
    public int[] Succeeded { get; }

    /// <summary>Whether the operation at a position never changes the state.</summary>
    public bool[] IsReadOnly { get; }

    /// <summary>A small number for the operation at each position, which no other one in its windows has.</summary>
    public int[] Slots { get; }

    public int SlotCount { get; private set; }

    /// <summary>The operations with an unknown outcome, grouped by their input. Groups and their items are ordered by start time.</summary>
    public List<UnknownOperation[]> UnknownGroups { get; }

    /// <summary>Returns null when the budget does not suffice. Operations that have failed are left out.</summary>
    public static OperationOrder? Create<TInput, TOutput>(
        Operation<TInput, TOutput>[] operations, Func<TInput, TOutput, bool>? isReadOnly, SearchBudget budget)
    {
        var succeeded = Select(OperationOutcome.Succeeded, static operation => operation.End);
        var ends = Array.ConvertAll(succeeded, index => operations[index].End);
        var number = 0;
        var unknown = Select(OperationOutcome.Unknown, static operation => operation.Start)
            .Select(index => (Index: index, Position: CountBefore(ends, operations[index].Start)))
            .Where(entry => entry.Position < ends.Length)
            .GroupBy(entry => operations[entry.Index].Input, entry => new UnknownOperation(entry.Index, entry.Position, number++))
            .Select(group => group.ToArray());
        var readOnly = Array.ConvertAll(succeeded, index => isReadOnly?.Invoke(operations[index].Input, operations[index].Output) == true);
        var order = new OperationOrder(succeeded, readOnly, [.. unknown]);
        budget.Bytes += (long)operations.Length * BytesPerPosition;
        return order.TryFillWindows(Array.ConvertAll(succeeded, index => operations[index].Start), ends, budget) ? order : null;

        int[] Select(OperationOutcome outcome, Func<Operation<TInput, TOutput>, TimeSpan> getTime) =>
        [
            .. Enumerable.Range(0, operations.Length).Where(index => operations[index].Outcome == outcome)
                .OrderBy(index => getTime(operations[index]).Ticks),
        ];
    }

    /// <summary>Returns the positions in a window, in ascending order. The first one is that of the window.</summary>
    public ReadOnlySpan<int> GetWindow(int position) =>
        CollectionsMarshal.AsSpan(_windows)[_windowStarts[position].._windowStarts[position + 1]];

    private static int CountBefore(TimeSpan[] sorted, TimeSpan time)
    {
        var (low, high) = (0, sorted.Length);
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            (low, high) = sorted[middle] < time ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private bool TryFillWindows(TimeSpan[] starts, TimeSpan[] ends, SearchBudget budget)
    {
        int[] byStart = [.. Enumerable.Range(0, starts.Length)];
        Array.Sort(starts, byStart);
        var (inProgress, freeSlots, next) = (new List<int>(), new Stack<int>(), 0);
        for (var position = 0; position < ends.Length; position++)
        {
            var knownCount = inProgress.Count;
            for (; next < starts.Length && starts[next] <= ends[position]; next++)
            {
                Slots[byStart[next]] = freeSlots.TryPop(out var slot) ? slot : SlotCount++;
                inProgress.Add(byStart[next]);
            }

            budget.AddGrowing((long)sizeof(int) * inProgress.Count);
            if (budget.IsExhausted())
            {
                return false;
            }

            if (inProgress.Count > knownCount)
            {
                inProgress.Sort();
            }

            _windows.AddRange(inProgress);
            _windowStarts[position + 1] = _windows.Count;
            inProgress.RemoveAt(0);
            freeSlots.Push(Slots[position]);
        }

        return true;
    }
}

/// <summary>An operation that may take effect at any time after its start, or never.</summary>
/// <param name="Index">Its index among the operations of the key.</param>
/// <param name="FirstPosition">The first position that it can be linearized before.</param>
/// <param name="Number">Its rank among the unknown operations.</param>
internal readonly record struct UnknownOperation(int Index, int FirstPosition, int Number);
