using System.Text;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Postgres.Wire;

/// <summary>Asks the server for the schema and the table of a violated constraint, because only it knows the search path.</summary>
internal static class ViolatedTable
{
    /// <summary>Returns a query in ASCII with one row. A name that is not found is empty.</summary>
    public static string WriteLookup(RequestStatement statement, string constraint)
    {
        if (statement.Tables.FirstOrDefault(access => access.Kind != TableAccessKind.Read) is not { } written)
        {
            // A commit or a routine has no table. An index has the name of its constraint, which may be ambiguous.
            var owners = $"SELECT conrelid FROM pg_constraint WHERE conname = {Encode(constraint)} "
                + $"UNION SELECT indrelid FROM pg_index JOIN pg_class i ON i.oid = indexrelid WHERE i.relname = {Encode(constraint)}";
            return Select($"c.oid = (SELECT min(id) FROM ({owners}) owners (id) HAVING count(*) = 1)", fallback: "");
        }

        var table = Fold(written.Table, statement);
        var isInSchema = written.Schema is { } schema ? $"nspname = {Encode(Fold(schema, statement))}" : "pg_table_is_visible(c.oid)";
        return Select($"relname = {Encode(table)} AND {isInSchema}", fallback: table);
    }

    private static string Select(string filter, string fallback) =>
        $"SELECT coalesce(min(nspname), ''), coalesce(min(relname), {Encode(fallback)}) "
        + $"FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE {filter}";

    private static string Encode(string name) =>
        $"convert_from(decode('{Convert.ToHexString(Encoding.UTF8.GetBytes(name))}', 'hex'), 'UTF8')";

    /// <summary>The server folds a name without quotes to lower case.</summary>
    private static string Fold(string name, RequestStatement statement) =>
        statement.Source?.Contains($"\"{name}\"", StringComparison.Ordinal) == true ? name : name.ToLowerInvariant();
}
