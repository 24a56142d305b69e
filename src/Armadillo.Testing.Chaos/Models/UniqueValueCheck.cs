using RegisterOperation =
    Armadillo.Testing.Chaos.Operation<Armadillo.Testing.Chaos.RegisterCommand, Armadillo.Testing.Chaos.RegisterResult>;

namespace Armadillo.Testing.Chaos.Models;

/// <summary>Checks a register in O(n log n) when no value is written twice, so that each read names its write.</summary>
/// <remarks>
/// This follows Gibbons and Korach, "Testing Shared Memories" (1997). A write and its reads are adjacent in any valid order, and so are a
/// value and the compare-and-set that replaces it. They form a <em>block</em>, and the history is linearizable if the blocks can be put in
/// an order. A compare-and-set that reports a mismatch does not name the value that it saw. For a history with those, the check tries one
/// promising order and leaves the history to the general search if that order fails.
/// </remarks>
internal sealed class UniqueValueCheck
{
    private const long Always = long.MinValue;
    private const long Never = long.MaxValue;

    private readonly Dictionary<string, Version> _versions = new(StringComparer.Ordinal);
    private readonly Version _initial = new(Always, Always, expected: null, isConditional: false) { IsWritten = true };
    private readonly string? _initialValue;

    private UniqueValueCheck(string? initialValue) => _initialValue = initialValue;

    /// <summary>Returns <see cref="Verdict.Unknown"/> for a history that needs the general search.</summary>
    public static Verdict Run(string? initialValue, RegisterOperation[] operations)
    {
        var check = new UniqueValueCheck(initialValue);
        if (!Array.TrueForAll(operations, check.TryAddWrite))
        {
            return Verdict.Unknown;
        }

        if (!Array.TrueForAll(operations, check.TryAddObservation) || check.FindBlocks() is not { } blocks)
        {
            return Verdict.Violated;
        }

        blocks.Sort(static (one, other) => one.SortKey.CompareTo(other.SortKey));
        if (!CanFollowEachOther(blocks) || blocks.Exists(block => block.Versions.Exists(HasImpossibleMismatch)))
        {
            return Verdict.Violated;
        }

        return IsValidOrder(OrderForMismatches(blocks)) ? Verdict.Valid : Verdict.Unknown;
    }

    /// <summary>In this order, a block that cannot follow an earlier one cannot precede it either.</summary>
    private static bool CanFollowEachOther(List<Block> sorted)
    {
        var latestStart = Always;
        foreach (var block in sorted)
        {
            if (block.FirstEnd < latestStart)
            {
                return false;
            }

            latestStart = Math.Max(latestStart, block.LastStart);
        }

        return true;
    }

    /// <summary>Whether a mismatch lies within the time in which the register certainly had the expected value.</summary>
    private static bool HasImpossibleMismatch(Version version)
    {
        var heldUntil = Math.Max(version.LastStart, version.Next?.WriteStart ?? Always);
        return version.Mismatches.Exists(mismatch => version.FirstEnd < mismatch.Start && mismatch.End < heldUntil);
    }

    /// <summary>Holds back the blocks that can take place later, and uses one whenever a mismatch needs its value to be replaced.</summary>
    private static List<Version> OrderForMismatches(List<Block> sorted)
    {
        List<Version> order = [];
        var spare = new PriorityQueue<Block, long>();
        foreach (var block in sorted)
        {
            if (order.Count > 0 && block.LastStart <= block.FirstEnd && block.Versions.TrueForAll(version => version.Mismatches.Count == 0))
            {
                spare.Enqueue(block, block.FirstEnd);
                continue;
            }

            while (spare.TryPeek(out _, out var firstEnd) && (firstEnd < block.LastStart || MustEndBefore(order[^1], block)))
            {
                order.AddRange(spare.Dequeue().Versions);
            }

            order.AddRange(block.Versions);
        }

        while (spare.TryDequeue(out var block, out _))
        {
            order.AddRange(block.Versions);
        }

        return order;

        static bool MustEndBefore(Version version, Block next) =>
            version.Mismatches.Exists(mismatch => mismatch.End < next.Versions[0].WriteStart);
    }

    /// <summary>Gives each write the earliest possible instant, and delays it where a mismatch cannot come after the next write.</summary>
    private static bool IsValidOrder(List<Version> order)
    {
        var instants = new long[order.Count + 1];
        instants[0] = Always;
        for (var index = 1; index < order.Count; index++)
        {
            instants[index] = Math.Max(Math.Max(instants[index - 1], order[index - 1].LastStart), order[index].WriteStart);
        }

        instants[^1] = Never;
        for (var index = order.Count - 1; index >= 0; index--)
        {
            foreach (var (start, end) in order[index].Mismatches)
            {
                if (end < instants[index + 1])
                {
                    instants[index] = Math.Max(instants[index], start);
                }
            }

            if (instants[index] > order[index].FirstEnd)
            {
                return false;
            }
        }

        return true;
    }

    private Version? Find(string? value)
    {
        if (value == _initialValue)
        {
            return _initial;
        }

        return value is null ? null : _versions.GetValueOrDefault(value);
    }

    /// <returns>Whether the operation is one that this check can handle.</returns>
    private bool TryAddWrite(RegisterOperation operation)
    {
        var (command, result) = (operation.Input, operation.Output);
        var hasSucceeded = operation.Outcome == OperationOutcome.Succeeded;
        if (command.Action == RegisterAction.Read)
        {
            return !hasSucceeded || result.IsApplied is null;
        }

        var isConditional = command.Action == RegisterAction.CompareAndSet;
        if (operation.Outcome == OperationOutcome.Failed || (hasSucceeded && isConditional && result == RegisterResult.Mismatch))
        {
            return true;
        }

        if ((hasSucceeded && result != RegisterResult.Applied) || command.Value is null || command.Value == _initialValue)
        {
            return false;
        }

        // An unknown write can always come last, where it does no harm.
        var version = new Version(operation.Start.Ticks, hasSucceeded ? operation.End.Ticks : Never, command.Expected, isConditional);
        version.IsWritten = !isConditional;
        return _versions.TryAdd(command.Value, version);
    }

    /// <returns>Whether what the operation saw can have been written.</returns>
    private bool TryAddObservation(RegisterOperation operation)
    {
        if (operation.Outcome != OperationOutcome.Succeeded)
        {
            return true;
        }

        if (operation.Input.Action == RegisterAction.Read)
        {
            var version = Find(operation.Output.Value);
            version?.AddRead(operation.Start.Ticks, operation.End.Ticks);
            return version is not null && TryMarkWritten(version);
        }

        if (operation.Output == RegisterResult.Mismatch)
        {
            Find(operation.Input.Expected)?.Mismatches.Add((operation.Start.Ticks, operation.End.Ticks));
            return true;
        }

        return TryMarkWritten(Find(operation.Input.Value)!);
    }

    /// <summary>A compare-and-set that took effect proves that its expected value was written, and that nothing else replaced it.</summary>
    private bool TryMarkWritten(Version version)
    {
        while (!version.IsWritten)
        {
            version.IsWritten = true;
            if (Find(version.Expected) is not { Next: null } previous)
            {
                return false;
            }

            previous.Next = version;
            version = previous;
        }

        return true;
    }

    /// <summary>Returns null if the operations of a block contradict each other.</summary>
    private List<Block>? FindBlocks()
    {
        List<Block> blocks = [];
        foreach (var first in _versions.Values.Where(version => !version.IsConditional).Prepend(_initial))
        {
            var block = new Block();
            for (var version = first; version is not null; version = version.Next)
            {
                if (!block.TryAdd(version))
                {
                    return null;
                }
            }

            blocks.Add(block);
        }

        // Values that only replace each other in a circle belong to no block.
        var writtenCount = 1 + _versions.Values.Count(version => version.IsWritten);
        return blocks.Sum(block => block.Versions.Count) == writtenCount ? blocks : null;
    }

    /// <summary>A value with its write and its reads. Times are ticks.</summary>
    private sealed class Version(long writeStart, long writeEnd, string? expected, bool isConditional)
    {
        public long WriteStart { get; } = writeStart;

        public string? Expected => expected;

        public bool IsConditional => isConditional;

        public bool IsWritten { get; set; }

        public long FirstEnd { get; private set; } = writeEnd;

        public long LastStart { get; private set; } = writeStart;

        /// <summary>The value that a compare-and-set has put in its place.</summary>
        public Version? Next { get; set; }

        /// <summary>The operations that expected this value and found another.</summary>
        public List<(long Start, long End)> Mismatches { get; } = [];

        public void AddRead(long start, long end)
        {
            FirstEnd = Math.Min(FirstEnd, end);
            LastStart = Math.Max(LastStart, start);
        }
    }

    /// <summary>A block can precede another if its last start is not later than the other's first end.</summary>
    private sealed class Block
    {
        public List<Version> Versions { get; } = [];

        public long FirstEnd { get; private set; } = Never;

        public long LastStart { get; private set; } = Always;

        /// <summary>The earliest instant for a block that fits into one; the latest beginning for a block that takes time.</summary>
        public (long Time, bool TakesTime) SortKey => (Math.Min(FirstEnd, LastStart), FirstEnd < LastStart);

        public bool TryAdd(Version version)
        {
            if (version.FirstEnd < Math.Max(LastStart, version.WriteStart))
            {
                return false;
            }

            Versions.Add(version);
            FirstEnd = Math.Min(FirstEnd, version.FirstEnd);
            LastStart = Math.Max(LastStart, version.LastStart);
            return true;
        }
    }
}
