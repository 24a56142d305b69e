namespace Armadillo.Testing.Chaos.Checking;

/// <summary>
/// Shrinks a list that fails by leaving out ever smaller runs of its items, as delta debugging does. Never tries an empty one.
/// </summary>
/// <param name="items">The list. Earlier items are left out first.</param>
internal sealed class Reduction<T>(IReadOnlyList<T> items)
{
    private int _length = Math.Max(1, items.Count / 2);
    private int _offset;

    /// <summary>The shortest list that is known to fail.</summary>
    public IReadOnlyList<T> Smallest { get; private set; } = items;

    /// <summary>The list to try next; null when no single item can be left out.</summary>
    public IReadOnlyList<T>? Candidate =>
        _length == 0 || Smallest.Count <= 1 ? null : [.. Smallest.Take(_offset), .. Smallest.Skip(_offset + _length)];

    /// <summary>Moves on after <see cref="Candidate"/> was tried.</summary>
    public void Report(bool hasFailed)
    {
        (Smallest, _offset) = hasFailed ? (Candidate!, _offset) : (Smallest, _offset + _length);
        if (_offset >= Smallest.Count || _length >= Smallest.Count)
        {
            (_offset, _length) = (0, _length == 1 ? 0 : Math.Max(1, Math.Min(_length, Smallest.Count) / 2));
        }
    }
}
