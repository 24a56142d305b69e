namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>The surroundings of a line that begins with "-- Down migration", which tell a marker from a comment.</summary>
internal sealed record DownLine
{
    /// <summary>Whether the file has a line "-- Up migration".</summary>
    public required bool HasUpMarker { get; init; }

    public required bool PrecedesUpMarker { get; init; }

    public required bool FollowsCode { get; init; }

    public required bool PrecedesCode { get; init; }

    /// <summary>Whether no other comment is between the line and the next statement.</summary>
    public required bool TouchesCode { get; init; }

    /// <summary>Whether the next statement drops or deletes something.</summary>
    public required bool PrecedesRemoval { get; init; }

    /// <summary>Whether the line has further words.</summary>
    public required bool HasRemark { get; init; }

    /// <summary>Whether these words continue a sentence, as in "Down migration is not possible".</summary>
    public required bool IsSentence { get; init; }

    public DownLineMeaning Interpret()
    {
        if (PrecedesUpMarker)
        {
            return DownLineMeaning.Marker;
        }

        if (!PrecedesCode || (IsSentence && !HasUpMarker))
        {
            return DownLineMeaning.Comment;
        }

        if (!FollowsCode)
        {
            // It is a header, unless the up section is empty.
            return HasUpMarker && !HasRemark && PrecedesRemoval ? DownLineMeaning.Unclear : DownLineMeaning.Comment;
        }

        if (HasUpMarker)
        {
            return !HasRemark || PrecedesRemoval ? DownLineMeaning.Marker : DownLineMeaning.Unclear;
        }

        if (PrecedesRemoval)
        {
            return HasRemark ? DownLineMeaning.Unclear : DownLineMeaning.Marker;
        }

        return !HasRemark && TouchesCode ? DownLineMeaning.Unclear : DownLineMeaning.Comment;
    }
}

internal enum DownLineMeaning
{
    Comment,
    Marker,
    Unclear,
}
