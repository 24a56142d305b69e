namespace Armadillo.Testing.Protocols;

/// <summary>A literal, a parameter or a key of a statement.</summary>
/// <param name="Text">The value without quotes and escapes; <see langword="null"/> when the reader cannot decode it.</param>
public sealed record StatementValue(string? Text)
{
    /// <summary>A value that the reader cannot decode.</summary>
    public static StatementValue Unknown { get; } = new(Text: null);

    /// <summary>The column or field that gets the value, or is compared with it. Default: empty, for unknown.</summary>
    public string Name { get; init; } = "";

    /// <summary>Whether the value is a string, and so may be a secret. Default: no.</summary>
    public bool IsString { get; init; }

    /// <summary>Whether the value is the id of a record, which reports show although it looks like a random token. Default: no.</summary>
    public bool IsRecordId { get; init; }

    /// <summary>The content of an SQL string with its escapes; null when it has none.</summary>
    internal string? Escaped { get; init; }
}
