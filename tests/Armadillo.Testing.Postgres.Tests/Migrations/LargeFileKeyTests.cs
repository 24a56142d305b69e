using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Postgres.Migrations;

namespace Armadillo.Testing.Postgres.Tests.Migrations;

public sealed class LargeFileKeyTests : ServerTestBase
{
    [Theory]
    [InlineData("")]
    [InlineData("\uFEFF")]
    public async Task A_streamed_file_has_the_key_of_its_whole_text_as_in_earlier_releases(string mark)
    {
        var rows = string.Concat(Enumerable.Repeat("1\tcafé\n", 100_000));
        var sql = $"COPY teas FROM stdin;\n{rows}2\tstart\n{rows}\\.\n";
        var file = await WriteFileAsync("folder/1_teas.sql", mark + sql);

        var key = KeyPart.Hash(Migration.FindInputs([Migration.Of(SqlMigration.FromFile(file))])!);
        var script = Migration.Of(Assert.Single(SqlMigration.FromDirectory(Path.GetDirectoryName(file)!))).ReadScript();

        Assert.StartsWith(key, Hash("1_teas.sql", sql, "", "reading 2"), StringComparison.Ordinal);
        var bytes = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(sql));
        Assert.StartsWith(script.Key, Hash([bytes, .. script.GetArguments("")]), StringComparison.Ordinal);
    }

    private static string Hash(params string[] parts) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts))));
}
