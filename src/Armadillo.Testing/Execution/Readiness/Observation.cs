namespace Armadillo.Testing.Diagnostics;

/// <summary>The result of one check of a condition.</summary>
/// <param name="Condition">A description of the condition.</param>
/// <param name="IsMet">Whether the condition is met.</param>
/// <param name="Detail">A description of what was observed. It is empty for a combination of conditions, which has parts instead.</param>
public sealed record Observation(string Condition, bool IsMet, string Detail)
{
    /// <summary>The observations of the parts of a combination.</summary>
    public IReadOnlyList<Observation> Parts { get; init; } = [];

    /// <summary>Whether the condition's timeout has elapsed.</summary>
    public bool HasTimedOut { get; init; }

    /// <summary>Whether <see cref="Detail"/> says more than any single part.</summary>
    internal bool IsSummarizedByDetail { get; init; }

    /// <summary>The observation in one line; for combinations, of the first part that decides the result.</summary>
    public string Summary => Parts.Count == 0 || IsSummarizedByDetail ? Detail
        : Parts.All(part => part.IsMet) ? "met"
        : Parts.FirstOrDefault(part => part.IsMet == IsMet) is { } part ? $"{part.Condition}: {part.Summary}"
        : Detail;
}
