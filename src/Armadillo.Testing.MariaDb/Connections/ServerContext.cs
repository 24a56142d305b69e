using Armadillo.Testing.Kits;

namespace Armadillo.Testing.MariaDb.Connections;

/// <summary>What the kit needs to work on a running server, whether it has started that server or not.</summary>
internal sealed record ServerContext(Instance Instance, Product Product)
{
    /// <summary>The database that is migrated, and that applications and tests with exclusive access use.</summary>
    public string Database => Instance.Plan.DirectAccess["database"];

    /// <summary>The user of tests and applications.</summary>
    public string User => Instance.Plan.DirectAccess["user"];

    /// <summary>Whether <see cref="User"/> has all global privileges, and so needs none on a database.</summary>
    public required bool IsSuperuser { get; init; }

    /// <summary>Whether others run the server, so that only <see cref="Database"/>, its copies and <see cref="User"/> may change.</summary>
    public bool IsExisting => Lease is not null;

    /// <summary>The name of the lease on an existing server; <see langword="null"/> on one that it has started.</summary>
    public string? Lease { get; init; }

    /// <summary>Returns the connection string for the kit's own work.</summary>
    public required Func<string> GetAdministrator { get; init; }

    /// <summary>The option file with which client programs connect for the kit's own work.</summary>
    public required string AdministratorOptionsPath { get; init; }

    /// <summary>The option file with which the client runs migrations.</summary>
    public required string MigrationOptionsPath { get; init; }

    /// <summary>The server's executable as the spec gives it. Client programs are looked for beside it first.</summary>
    public required string? Executable { get; init; }

    /// <summary>What the name of each test database has before its number. It needs no quotes.</summary>
    public required string CopyPrefix { get; init; }

    /// <summary>The tables and sequences that the reset leaves alone.</summary>
    public ResetExclusions Exclusions { get; init; } = new([]);

    /// <summary>Whether an application keeps running during the resets. That is assumed until the baseline is captured.</summary>
    public bool HasLastingApplication { get; set; } = true;

    /// <summary>Whether the reset empties and keeps new tables.</summary>
    public bool KeepsNewObjects { get; init; }

    /// <summary>Whether the reset leaves a table or sequence alone. The server's accounts and routines are always compared.</summary>
    public bool IsExcluded(string database, string table) => IsExcludedBySpec(database, table) || IsOfRunningQuartz(table);

    /// <summary>Whether <c>ExcludeFromReset</c> names a table or sequence.</summary>
    public bool IsExcludedBySpec(string database, string table) => database != "mysql" && Exclusions.Contains(table, $"{database}.{table}");

    /// <summary>A running Quartz never fires a trigger again whose mark as acquired was put back.</summary>
    private bool IsOfRunningQuartz(string table) => HasLastingApplication && table.StartsWith("qrtz_", StringComparison.OrdinalIgnoreCase);
}
