using Npgsql;

namespace Club.Web;

public sealed class Database(NpgsqlDataSource source)
{
    /// <summary>Returns the first row of a statement; null when it has none.</summary>
    public async Task<object[]?> QueryAsync(string sql, params object[] values)
    {
        await using var command = source.CreateCommand(sql);
        command.Parameters.AddRange(values.Select(value => new NpgsqlParameter { Value = value }).ToArray());
        await using var reader = await command.ExecuteReaderAsync();
        var row = new object[reader.FieldCount];
        return await reader.ReadAsync() && reader.GetValues(row) > 0 ? row : null;
    }
}
