namespace Armadillo.Testing;

/// <summary>Result of one check of a condition.</summary>
/// <param name="Condition">The condition in words.</param>
/// <param name="IsMet">Whether it is true.</param>
/// <param name="Detail">What was seen, in words; empty for a combination, which has parts.</param>
public sealed record Observation(string Condition, bool IsMet, string Detail)
{
    /// <summary>The observations of the parts of a combination.</summary>
    public IReadOnlyList<Observation> Parts { get; init; } = [];

    /// <summary>Whether its own timeout has passed.</summary>
    public bool HasTimedOut { get; init; }

    /// <summary>Whether <see cref="Detail"/> says more than any single part.</summary>
    internal bool IsSummarizedByDetail { get; init; }

    /// <summary>The observation in one line; for combinations, of the first part that decides the result.</summary>
    public string Summary => Parts.Count == 0 || IsSummarizedByDetail ? Detail
        : Parts.All(part => part.IsMet) ? "met"
        : Parts.FirstOrDefault(part => part.IsMet == IsMet) is { } part ? $"{part.Condition}: {part.Summary}"
        : Detail;
}
