using System.Collections.ObjectModel;

namespace Armadillo.Testing.Protocols;

/// <summary>One read or write of a table, a collection or a group of keys. A document or a key counts as a row.</summary>
/// <param name="Kind">What the statement does to the table.</param>
/// <param name="Table">The name as the statement spells it, without quotes and schema.</param>
public sealed record TableAccess(TableAccessKind Kind, string Table)
{
    /// <summary>The column of <see cref="Conditions"/> that has the key of a key-value store.</summary>
    public const string KeyColumn = "key";

    /// <summary>The column of <see cref="Values"/> that has the value of such a key.</summary>
    public const string ValueColumn = "value";

    /// <summary>The schema or database that an SQL statement puts before the table, without quotes. Default: none.</summary>
    public string? Schema { get; init; }

    /// <summary>A text that is equal for accesses that select their rows alike; empty without a filter. Default: unknown.</summary>
    public string? Filter { get; init; }

    /// <summary>The columns that the filter requires to have one value, with that value. Default: none.</summary>
    public IReadOnlyDictionary<string, string> Conditions { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Whether the filter is more than one such condition, for example because it checks a version. Default: no.</summary>
    public bool HasFurtherCondition { get; init; }

    /// <summary>The columns that are known to be written. Default: none.</summary>
    public IReadOnlyList<string> Columns { get; init; } = [];

    /// <summary>The columns that get a value of the client, and not one that the server computes. Default: none.</summary>
    public IReadOnlyDictionary<string, string> Values { get; init; } = ReadOnlyDictionary<string, string>.Empty;
}
