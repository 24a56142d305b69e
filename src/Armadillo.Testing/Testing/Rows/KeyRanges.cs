using System.ComponentModel;

namespace Armadillo.Testing.Records;

/// <summary>
/// Hands out ranges of large numbers to which a kit moves sequences before a run of a sweep. A number from such a range is a new key
/// wherever it appears, and the seat with the number 1 is none.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class KeyRanges
{
    /// <summary>The least number of any range. A sequence that has reached it must not be moved.</summary>
    public const long Minimum = 30_000_000;

    /// <summary>The number that a column must be able to hold for its sequence to be moved.</summary>
    public const long Maximum = int.MaxValue;

    /// <summary>The number of digits of the keys, until a single run needs thousands of ranges.</summary>
    internal const int MinDigits = 8;

    internal const int Size = 10_000;

    /// <summary>Keeps round amounts out of the part of a range that is used.</summary>
    private const int Offset = 1_237;

    private const long Wrap = 90_000_000;

    private long _next = Minimum;

    internal KeyRanges()
    {
    }

    /// <summary>The first numbers of the ranges of the current run.</summary>
    internal List<long> Starts { get; } = [];

    /// <summary>Returns the next number of a sequence. Each run gets other ranges, so that values made from keys vary too.</summary>
    public long Take()
    {
        Starts.Add(_next + Offset);
        _next += Size;
        return Starts[^1];
    }

    internal void BeginRun()
    {
        Starts.Clear();
        if (_next >= Wrap)
        {
            _next = Minimum;
        }
    }
}
