using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Tests.Protocols;

/// <summary>Writes statements as short texts that tests can compare.</summary>
internal static class StatementText
{
    /// <summary>Returns the accesses, such as <c>Update t [id=1] a=5 b</c>. + is a further condition, and ? an unknown filter.</summary>
    public static string OfTables(IEnumerable<RequestStatement> statements) =>
        string.Join(" | ", statements.SelectMany(statement => statement.Tables).Select(Describe));

    /// <summary>Returns all that does not depend on the spelling.</summary>
    public static string OfAll(IEnumerable<RequestStatement> statements) => string.Join('\n', statements.Select(statement =>
    {
        var filters = string.Join(" | ", statement.Tables.Select(access => access.Filter));
        return $"{statement.Operation} {statement.AreTablesComplete}: {OfTables([statement])}; {filters}; {OfValues([statement])}";
    }));

    public static string OfValues(IEnumerable<RequestStatement> statements) =>
        string.Join(' ', statements.SelectMany(statement => statement.Values).Select(value => $"{value.Name}={value.Text ?? "?"}"));

    private static string Describe(TableAccess access)
    {
        var conditions = string.Join(' ', access.Conditions.Select(condition => $"{condition.Key}={condition.Value}"));
        var further = access.HasFurtherCondition ? "+" : "";
        var columns = access.Columns.Select(name => access.Values.TryGetValue(name, out var value) ? $" {name}={value}" : $" {name}");
        return $"{access.Kind} {access.Table} [{conditions}{(access.Filter is null ? "?" : further)}]{string.Concat(columns)}";
    }
}
