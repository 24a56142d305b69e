using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Migrations;

/// <summary>Folders in the formats that the versions of <c>arangodump</c> write.</summary>
public sealed class DumpTests(MigrationServer server) : IClassFixture<MigrationServer>
{
    /// <summary>In a dump, this is the MD5 of the collection's name.</summary>
    internal const string Hash = "0123456789abcdef0123456789abcdef";

    internal const string Description = """{"database":"shop","lastTickAtDumpStart":"7","properties":{"id":"1","name":"shop"}}""";

    [Fact]
    [Trait(Needs.Trait, Needs.Emulator)]
    public async Task Missing_graphs_and_indexes_that_depend_on_the_version_are_named()
    {
        using var dump = new DataFolder
        {
            ["dump.json"] = Description,
            ["knows.structure.json"] = """{"parameters":{"name":"knows","type":3},"indexes":[{"type":"vector","fields":["v"]}]}""",
        };

        var migrated = await server.MigrateAsync(dump.Migration);

        Assert.Matches("--include-system-collections.*vector-index=true", string.Join(' ', migrated.Warnings));
    }

    [Fact]
    public async Task A_compressed_dump_in_several_parts_keeps_keys_indexes_and_graphs()
    {
        using var folder = new DataFolder
        {
            ["dump.json"] = Description,
            ["ENCRYPTION"] = "none",
            [$"books_{Hash}.structure.json"] = """
                {
                  "indexes": [{ "id": "9", "type": "hash", "name": "isbn", "fields": ["isbn"], "unique": true, "sparse": false }],
                  "parameters": {
                    "cid": "5", "name": "books", "type": 2, "numberOfShards": 1, "shards": {}, "schema": null, "computedValues": null,
                    "keyOptions": { "type": "traditional", "allowUserKeys": false, "lastValue": 99 }
                  }
                }
                """,
            [$"books_{Hash}.0.data.json.gz"] = """{"_key":"17","_id":"books/17","_rev":"_a","isbn":1}""",
            [$"books_{Hash}.1.data.json.gz"] = """{"_key":"18","_id":"books/18","_rev":"_b","isbn":2,"type":2300,"data":{}}""",
            [$"cites_{Hash}.structure.json"] = """{"indexes":[],"parameters":{"cid":"6","name":"cites","type":3}}""",
            [$"cites_{Hash}.data.json.gz"] = """{"_key":"1","_from":"books/17","_to":"books/18"}""",
            [$"_graphs_{Hash}.structure.json"] = """{"indexes":[],"parameters":{"cid":"7","name":"_graphs","type":2,"isSystem":true}}""",
            [$"_graphs_{Hash}.data.json.gz"] = """
                {"_key":"citing","edgeDefinitions":[{"collection":"cites","from":["books"],"to":["books"]}],"orphanCollections":[]}
                """,
        };

        var migrated = await server.MigrateAsync(folder.Migration);

        Assert.Equal("""[["17",null],["18",2300]]""", await migrated.QueryAsync("FOR b IN books SORT b._key RETURN [b._key, b.type]"));
        Assert.Equal("""["books/18"]""", await migrated.QueryAsync("FOR c IN cites RETURN c._to"));
        Assert.Equal("citing", $"{(await migrated.GetAsync("gharial/citing"))["graph"]!["name"]}");
        Assert.Empty(migrated.Warnings);
        await Assert.ThrowsAsync<ArangoRequestException>(() => migrated.Database.InsertAsync("books", new JsonObject { ["isbn"] = 1 }));
    }

    [Fact]
    public async Task The_lines_of_an_old_dump_replace_and_remove_earlier_ones()
    {
        using var folder = new DataFolder
        {
            ["books.structure.json"] = """{"parameters":{"cid":"5","name":"books","type":2,"doCompact":true},"indexes":[]}""",
            ["books.data.json"] = """
                {"type":2300,"key":"a","data":{"_key":"a","edition":1,"draft":true}}
                {"type":2300,"key":"b","data":{"_key":"b","edition":1}}
                {"type":2300,"key":"a","data":{"_key":"a","edition":2}}
                {"type":2302,"key":"b"}
                {"type":2302,"key":"never-stored"}
                """,
        };

        var migrated = await server.MigrateAsync(folder.Migration);

        Assert.Equal("""[["a",2,null]]""", await migrated.QueryAsync("FOR b IN books RETURN [b._key, b.edition, b.draft]"));
    }

    [Fact]
    public async Task Outside_of_a_dump_type_and_data_are_ordinary_attributes()
    {
        using var folder = new DataFolder { ["events.jsonl"] = """{"type":2300,"data":{"_key":"a"}}""" };

        var migrated = await server.MigrateAsync(folder.Migration);

        Assert.Equal("""["a"]""", await migrated.QueryAsync("FOR e IN events RETURN e.data._key"));
    }

    [Theory]
    [InlineData(12, "books.data.json", "counts 12 documents, but their file is missing")]
    [InlineData(0, "books.data.json", "the dump lacks its file of documents")]
    [InlineData(0, $"books_{Hash}.0.data.json", null)]
    public async Task A_file_that_the_dump_should_have_fails_the_start(int statedCount, string otherFile, string? expected)
    {
        using var folder = new DataFolder
        {
            ["books.structure.json"] = """{"parameters":{"cid":"5","name":"books"}}""",
            [otherFile] = "{}",
            ["loans.structure.json"] = $$$"""{"parameters":{"cid":"6","name":"loans","count":{{{statedCount}}}}}""",
        };

        var failure = await Record.ExceptionAsync(() => server.MigrateAsync(folder.Migration));

        Assert.Matches(expected ?? "^$", failure?.Message ?? "");
    }

    [Theory]
    [InlineData("ENCRYPTION", "aes-256-ctr", "the dump is encrypted")]
    [InlineData($"books_{Hash}.data.vpack.gz", "", "--dump-vpack false")]
    [InlineData("books.structure.json", """{"parameters":{"name":"books","isSmart":true}}""", "SmartGraph")]
    public async Task A_dump_that_cannot_be_loaded_is_refused_with_the_reason(string name, string content, string reason)
    {
        using var folder = new DataFolder { ["dump.json"] = Description, [name] = content };

        var message = await server.FailAsync(folder.Migration);

        Assert.Contains(name, message, StringComparison.Ordinal);
        Assert.Contains(reason, message, StringComparison.Ordinal);
    }
}
