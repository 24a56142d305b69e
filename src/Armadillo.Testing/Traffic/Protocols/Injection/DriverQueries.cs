namespace Armadillo.Testing.Protocols.Injection;

/// <summary>Recognizes what SQL drivers ask a server when they connect, so that a point is not used up there.</summary>
internal static class DriverQueries
{
    private const int MaxStatements = 10;

    /// <summary>How drivers look up the parameters of a procedure, and how a connection pooler looks up a login.</summary>
    private static readonly string[] _lookups =
        ["mysql.proc", "information_schema.routines", "information_schema.parameters", "pg_shadow", "pg_authid"];

    public static bool Include(ProtocolRequest request)
    {
        var statements = request.NewStatements;
        return !request.IsOfApplication && statements.Count <= MaxStatements && statements.All(WritesNoTable)
            && (LoadTypes(statements) || (statements.Any(AsksForSetting) && statements.All(statement => statement.Tables.Count == 0)));
    }

    /// <summary>Returns whether a request only reads what a driver needs before its first call of a kind, and then remembers.</summary>
    public static bool IsLookup(ProtocolRequest request) => request.NewStatements switch
    {
        [{ IsSql: true, Tables: [{ Kind: TableAccessKind.Read }], Source: { } source }] =>
            Array.Exists(_lookups, table => source.Contains($"FROM {table} ", StringComparison.OrdinalIgnoreCase)),

        // MySqlConnector sends this batch where it cannot use mysql.proc.
        [{ Tables: [{ Kind: TableAccessKind.Read, Table: "routines" }] }, { Tables: [{ Table: "parameters" }], Source: { } source }] =>
            source.StartsWith("SELECT ORDINAL_POSITION, PARAMETER_MODE, PARAMETER_NAME, DTD_IDENTIFIER", StringComparison.Ordinal),
        _ => false,
    };

    /// <summary>
    /// Returns whether a request that looks like a driver's is the application's if the driver has traced it as a command. Drivers do not
    /// trace how they connect, apart from Npgsql's batch that asks for the role of a server.
    /// </summary>
    public static bool IsOfApplicationIfTraced(ProtocolRequest request) =>
        !request.NewStatements.Any(AsksWhetherReadOnly)
        && (Include(request) || request.NewStatements.All(statement => statement.Tables.Any(IsCatalog)));

    /// <summary>Returns whether a request reads types, and lacks the column by which Npgsql's own query is known.</summary>
    public static bool IsUnfamiliarTypeQuery(ProtocolRequest request) => request.NewStatements.Any(ReadsTypes)
        && !request.NewStatements.Any(statement => statement.Source?.Contains("elemtypoid", StringComparison.Ordinal) == true);

    private static bool AsksWhetherReadOnly(RequestStatement statement) =>
        statement.Source?.Contains("SHOW default_transaction_read_only", StringComparison.Ordinal) == true;

    private static bool LoadTypes(IReadOnlyList<RequestStatement> statements) =>
        statements.Any(ReadsTypes) && statements.All(statement => statement.Tables.Count == 0 || statement.Tables.Any(IsCatalog));

    private static bool IsCatalog(TableAccess access) => access.Table.StartsWith("pg_", StringComparison.OrdinalIgnoreCase);

    private static bool WritesNoTable(RequestStatement statement) =>
        statement.IsSql && statement.Operation != StatementOperation.Commit
        && statement.Tables.All(access => access.Kind == TableAccessKind.Read);

    private static bool ReadsTypes(RequestStatement statement) => statement.Tables.Any(access => access.Table == "pg_type");

    /// <summary>Drivers ask for the role of a PostgreSQL server, and for the variables and the time zone of MariaDB and MySQL.</summary>
    private static bool AsksForSetting(RequestStatement statement)
    {
        if (statement.Outline is not { } text || !text.StartsWith("SELECT", StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        if (Has("pg_is_in_recovery()") || Has("TIMEDIFF(NOW(), UTC_TIMESTAMP())"))
        {
            return true;
        }

        return statement.Routine is null && (Has("CONNECTION_ID()") || Has(statement.Dialect.HasSystemVariables ? "@@" : "SELECT @@"));

        bool Has(string subject) => text.Contains(subject, StringComparison.OrdinalIgnoreCase);
    }
}
