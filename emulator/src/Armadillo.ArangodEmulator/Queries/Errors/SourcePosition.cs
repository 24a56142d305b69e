namespace Armadillo.ArangodEmulator.Queries.Errors;

/// <summary>A place in the text of a query.</summary>
internal readonly record struct SourcePosition(string Query, int Offset)
{
    private const int ExcerptLength = 32;

    /// <summary>The text from here on, shortened as in arangod's messages.</summary>
    public string Excerpt
    {
        get
        {
            var rest = Query[Offset..].EnumerateRunes().Take(ExcerptLength + 1).ToList();
            return string.Concat(rest.Take(ExcerptLength)) + (rest.Count > ExcerptLength ? "..." : "");
        }
    }

    /// <summary>Returns line and column, both counted from 1.</summary>
    public override string ToString()
    {
        var before = Query.AsSpan(0, Offset);
        return $"{before.Count('\n') + 1}:{Offset - before.LastIndexOf('\n')}";
    }
}
