namespace Armadillo.Testing.Records;

/// <summary>
/// Values that were there before a test. A report leaves them out, because a seed may be a dump with personal data. They can look new: an
/// update without a key is a removed and an added row, and the elements of a list move when its first one is removed.
/// </summary>
/// <param name="rows">The earlier rows. They are read at the first question.</param>
internal sealed class SeededValues(IEnumerable<IReadOnlyList<Field>> rows)
{
    private HashSet<Field> Values => field ??= [.. rows.SelectMany(row => row).Select(WithoutPositions)];

    /// <summary>Returns whether one of the rows has the value in the same column.</summary>
    public bool Contains(Field candidate) => candidate.Value is not null && Values.Contains(WithoutPositions(candidate));

    private static Field WithoutPositions(Field value) => value with { Name = value.Column };
}
