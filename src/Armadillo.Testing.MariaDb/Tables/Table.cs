using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Tables;

/// <summary>A table or sequence, and the SQL that reads its rows without loss.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Type">Its <c>TABLE_TYPE</c>.</param>
/// <param name="Engine">Its storage engine.</param>
/// <param name="Columns">The columns that hold its state: all but the computed ones.</param>
internal sealed record Table(TableName Name, string Type, string Engine, IReadOnlyList<Column> Columns)
{
    public bool IsMySql { get; init; }

    public bool HasPrimaryKey { get; init; }

    public bool HasAutoIncrement => AutoIncrementType is not null;

    /// <summary>The <c>DATA_TYPE</c> of its <c>AUTO_INCREMENT</c> column; null when it has none.</summary>
    public string? AutoIncrementType { get; init; }

    /// <summary>The estimated size of its rows in bytes.</summary>
    public long Size { get; init; }

    /// <summary>Whether its history refers to transaction ids, which <c>mariadb-dump</c> refuses to dump.</summary>
    public bool HasTransactionHistory { get; init; }

    public bool IsSequence => Type == "SEQUENCE";

    public bool IsVersioned => Type == "SYSTEM VERSIONED";

    public bool IsTransactional => Engine == "InnoDB" && !IsSequence;

    /// <summary>An expression that identifies the content of a row.</summary>
    public string RowHash => Hash($"concat(''{string.Concat(Columns.Select(column => $", ifnull({Hash(column.ExactValue)}, '-')"))})");

    /// <summary>What a query names to get all rows, history included.</summary>
    public string AllRows => IsVersioned ? $"{Name.Quoted} FOR SYSTEM_TIME ALL" : Name.Quoted;

    /// <summary>From version 9.6 on, MySQL has no MD5 without a component.</summary>
    public string Hash(string value) => IsMySql ? $"sha2({value}, 256)" : $"md5({value})";
}

/// <summary>The name of a table with that of its database.</summary>
internal readonly record struct TableName(string Database, string Name)
{
    public string Quoted => $"{SqlText.Quote(Database)}.{SqlText.Quote(Name)}";

    public override string ToString() => $"{Database}.{Name}";
}

/// <summary>A column with its <c>DATA_TYPE</c>.</summary>
internal sealed record Column(string Name, string Type)
{
    /// <summary>The server prints only six digits of a <c>FLOAT</c>.</summary>
    public string ExactValue => Type is "float" or "double" ? $"CAST({SqlText.Quote(Name)} AS DOUBLE)" : SqlText.Quote(Name);
}
