namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>The surroundings of a line that begins with "-- Down migration", which tell a marker from a comment.</summary>
internal sealed record DownLine
{
    /// <summary>Whether an earlier line is "-- Up migration".</summary>
    public required bool FollowsUpMarker { get; init; }

    public required bool PrecedesUpMarker { get; init; }

    /// <summary>Whether an earlier statement changes something. <c>BEGIN</c>, <c>SET</c> and <c>SELECT 1</c> do not.</summary>
    public required bool FollowsCode { get; init; }

    /// <summary>Whether such a statement follows, before the next up marker.</summary>
    public required bool PrecedesCode { get; init; }

    /// <summary>Whether no comment with words is between the line and the next statement.</summary>
    public required bool TouchesCode { get; init; }

    /// <summary>Whether the comment below the line has statements, which are then the down migration.</summary>
    public required bool QuotesStatements { get; init; }

    /// <summary>Whether the next statement drops or deletes something.</summary>
    public required bool PrecedesRemoval { get; init; }

    /// <summary>Whether the next statement drops what an earlier one has created.</summary>
    public required bool UndoesCreation { get; init; }

    /// <summary>Whether the next statement adds something, and no earlier one has removed anything that it could restore.</summary>
    public required bool KeepsAdding { get; init; }

    /// <summary>Whether the line has further words.</summary>
    public required bool HasRemark { get; init; }

    /// <summary>Whether these words continue a sentence, as in "Down migration is not possible".</summary>
    public required bool IsSentence { get; init; }

    /// <summary>Whether these words say that there is no such section, as in "Down migration: by hand".</summary>
    public required bool DeniesSection { get; init; }

    /// <summary>Whether a line that is taken for a comment stands where a section would begin, and does not say otherwise.</summary>
    private bool MayHideSection => FollowsCode && PrecedesCode && !IsSentence && !DeniesSection && !QuotesStatements;

    private bool IsHeading => !HasRemark && TouchesCode;

    private bool IsAside => KeepsAdding || (QuotesStatements && !PrecedesRemoval);

    public DownLineMeaning Interpret() => FindLikelyMeaning() switch
    {
        DownLineMeaning.Comment when MayHideSection => DownLineMeaning.Unclear,
        var meaning => meaning,
    };

    private DownLineMeaning FindLikelyMeaning()
    {
        if (!PrecedesCode || (IsSentence && !FollowsUpMarker && !PrecedesUpMarker))
        {
            return DownLineMeaning.Comment;
        }

        if (PrecedesUpMarker || (FollowsUpMarker && FollowsCode))
        {
            return HasRemark && IsAside ? DownLineMeaning.Unclear : DownLineMeaning.Marker;
        }

        if (IsHeading)
        {
            return KeepsAdding && !FollowsUpMarker ? DownLineMeaning.Unclear : DownLineMeaning.Marker;
        }

        if (IsAside)
        {
            return DownLineMeaning.Comment;
        }

        return FollowsCode ? InterpretAfterCode() : InterpretInHeader();
    }

    private DownLineMeaning InterpretAfterCode()
    {
        var beginsRemovals = !HasRemark && !QuotesStatements && PrecedesRemoval;
        return UndoesCreation || beginsRemovals ? DownLineMeaning.Marker : DownLineMeaning.Unclear;
    }

    /// <summary>The up section may be empty, or the whole file may undo another.</summary>
    private DownLineMeaning InterpretInHeader()
    {
        var mayBeSection = !HasRemark && !QuotesStatements && (FollowsUpMarker || PrecedesRemoval);
        return mayBeSection ? DownLineMeaning.Unclear : DownLineMeaning.Comment;
    }
}

internal enum DownLineMeaning
{
    Comment,
    Marker,
    Unclear,
}
