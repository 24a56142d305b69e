namespace Armadillo.Testing.Protocols.Injection;

/// <summary>Recognizes what SQL drivers ask a server when they connect, so that a point is not used up there.</summary>
internal static class DriverQueries
{
    private const int MaxStatements = 10;

    /// <summary>Variables of MariaDB and MySQL, the time zone for Oracle's driver, and the role of a PostgreSQL server.</summary>
    private static readonly string[] _subjects = ["@@", "TIMEDIFF(NOW(), UTC_TIMESTAMP())", "CONNECTION_ID()", "pg_is_in_recovery()"];

    public static bool Include(ProtocolRequest request)
    {
        var statements = request.NewStatements;
        return statements.Count <= MaxStatements && statements.All(WritesNoTable)
            && (statements.Any(ReadsTypes) || (statements.Any(AsksForSetting) && statements.All(statement => statement.Tables.Count == 0)));
    }

    private static bool WritesNoTable(RequestStatement statement) =>
        statement.IsSql && statement.Operation != StatementOperation.Commit
        && statement.Tables.All(access => access.Kind == TableAccessKind.Read);

    private static bool ReadsTypes(RequestStatement statement) => statement.Tables.Any(access => access.Table == "pg_type");

    private static bool AsksForSetting(RequestStatement statement) =>
        statement.Outline is { } text && text.StartsWith("SELECT", StringComparison.OrdinalIgnoreCase)
        && Array.Exists(_subjects, subject => text.Contains(subject, StringComparison.OrdinalIgnoreCase));
}
