namespace Armadillo.ArangodEmulator.Queries.Errors;

/// <summary>Ends a query with an error number and a message of arangod, or with a refusal.</summary>
internal sealed class QueryError(int number, string message) : Exception(message)
{
    private const int NotImplemented = 9;

    public int Number { get; } = number;

    /// <summary>The HTTP status.</summary>
    public int Status { get; init; } = 400;

    /// <summary>Whether the query may be valid, but needs something that the emulator lacks.</summary>
    public bool IsRefusal => Number == NotImplemented;

    /// <summary>Where the refused construct is. Code that does not know it leaves it to its caller.</summary>
    public SourcePosition? Position { get; set; }

    public static QueryError Refusal(string construct, SourcePosition? position = null) =>
        new(NotImplemented, construct) { Position = position };

    public static QueryError Syntax(string message, SourcePosition position, int number = 1501) =>
        new(number, $"{message} near '{position.Excerpt}' at position {position}");

    public static QueryError TooMuchNesting() => new(1524, "too much nesting or too many objects");

    public static QueryError TooMuchMemory() => new(32, "query would use more memory than allowed") { Status = 500 };

    public static QueryError NoCollection(string name) => new(1203, $"collection or view not found: {name}") { Status = 404 };

    public static QueryError InvalidParameter(string name) => new(1553, $"bind parameter '{name}' has an invalid value or type");
}
