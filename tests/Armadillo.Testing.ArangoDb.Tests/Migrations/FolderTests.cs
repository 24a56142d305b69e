using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Migrations;

/// <summary>Folders as a team writes them by hand.</summary>
public sealed class FolderTests(MigrationServer server) : IClassFixture<MigrationServer>
{
    private const int EdgeType = 3;

    [Fact]
    public async Task Each_file_of_documents_fills_the_collection_of_its_name()
    {
        using var folder = new DataFolder
        {
            ["books.json"] = """[{"_key":"emma","title":"Emma"}, /* old */ {"_key":"kim","title":"Kim"},]""",
            ["members.JSONL"] = "{\"_key\":\"ann\"}\r\n\r\n{\"_key\":\"bob\"}",
            ["Shelves.ndjson.gz"] = """{"_key":"first","size":12345678901234567}""",
            ["reviews.json"] = "",
        };

        var migrated = await server.MigrateAsync(folder.Migration);

        Assert.Equal("""["Emma","Kim"]""", await migrated.QueryAsync("FOR b IN books SORT b._key RETURN b.title"));
        Assert.Equal("""["ann","bob"]""", await migrated.QueryAsync("FOR m IN members SORT m._key RETURN m._key"));
        Assert.Equal(12345678901234567, (long)(await migrated.GetAsync("document/Shelves/first"))["size"]!);
        Assert.Equal("[]", await migrated.QueryAsync("FOR r IN reviews RETURN r"));
        Assert.Empty(migrated.Remarks);
    }

    [Fact]
    public async Task Edges_indexes_and_graphs_are_created_from_their_files()
    {
        using var folder = new DataFolder
        {
            ["books.structure.json"] = """{"waitForSync":true,"indexes":[{"fields":["isbn"],"unique":true}]}""",
            ["books.json"] = """{"_id":"books/emma","_rev":"old","isbn":1}""",
            ["likes.jsonl"] = """{"_from":"members/ann","_to":"books/emma"}""",
            ["loans.json"] = "[]",
            ["cites.structure.json"] = """{"type":"edge"}""",
            ["lending.graph.json"] = """{"edgeDefinitions":[{"collection":"loans","from":["members"],"to":["books"]}]}""",
        };

        var migrated = await server.MigrateAsync(folder.Migration);

        foreach (var edges in (string[])["likes", "loans", "cites"])
        {
            Assert.Equal(EdgeType, (int)(await migrated.GetAsync($"collection/{edges}"))["type"]!);
        }

        Assert.True((bool)(await migrated.GetAsync("collection/books/properties"))["waitForSync"]!);
        Assert.Equal("""["emma"]""", await migrated.QueryAsync("FOR b IN books RETURN b._key"));
        Assert.Equal("lending", $"{(await migrated.GetAsync("gharial/lending"))["graph"]!["name"]}");
        await Assert.ThrowsAsync<ArangoRequestException>(() => migrated.Database.InsertAsync("books", new JsonObject { ["isbn"] = 1 }));
    }

    [Fact]
    public async Task Numbered_files_run_in_the_order_of_their_numbers_between_the_documents_and_the_other_queries()
    {
        using var folder = new DataFolder
        {
            ["a-last.aql"] = Append("last"),
            ["10-step.aql"] = Append("10"),
            ["2-step.aql"] = $"// two queries; one file\n{Append("2;")};\n{Append("2b")};",
            ["2b-step.aql"] = Append("2c"),
            ["04Step.aql"] = Append("4"),
            ["3-steps.json"] = """{"_key":"late","text":""}""",
            ["steps.json"] = """{"_key":"early","text":""}""",
        };

        var migrated = await server.MigrateAsync(folder.Migration);

        Assert.Equal("""["2; 2b 2c 4 10 last ","4 10 last "]""", await migrated.QueryAsync("FOR s IN steps SORT s._key RETURN s.text"));

        static string Append(string text) => $"FOR s IN steps UPDATE s WITH {{ text: CONCAT(s.text, '{text} ') }} IN steps";
    }

    [Theory]
    [InlineData("02-more.up.aql", "02-more.down.aql", 2)]
    [InlineData("02_more_up.aql", "02_more_DOWN.aql", 2)]
    [InlineData("V2__more.aql", "U2__more.aql", 2)]
    [InlineData("02_more.aql", "03_mark_down.aql", 0)]
    public async Task A_file_that_takes_back_a_migration_does_not_run(string inserting, string removing, int expected)
    {
        using var folder = new DataFolder
        {
            ["books.json"] = "{}",
            [inserting] = "INSERT {} INTO books",
            [removing] = "FOR b IN books REMOVE b IN books",
        };

        var migrated = await server.MigrateAsync(folder.Migration);

        Assert.Equal(expected, (await migrated.Database.QueryAsync("FOR b IN books RETURN b")).Count);
        Assert.Equal(expected > 0, migrated.Remarks.Any(remark => remark.Text.Contains(removing, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("members.json", """{"members":[{"name":"Ann"},{"name":"Bob"}]}""", "members.json is one document")]
    [InlineData("books.jsonl", "{}", "would all be loaded into books")]
    [InlineData("books.structure.json", """{"indexes":[{"fields":["isbn"],"uniqe":true}]}""", "Write 'unique'")]
    [InlineData("books.structure.json", """{"indexes":[{"type":"geo","fields":["at"],"geojson":true}]}""", "Write 'geoJson'")]
    [InlineData("books.structure.json", """{"replicationfactor":2}""", "Write 'replicationFactor'")]
    [InlineData("members.json", """{"_id":"authors/1"}""", "_id names the collection authors")]
    [InlineData("members.json", """{"_id":7}""", "members.json, line 1: the server would ignore this _id")]
    [InlineData("indexes.js", "db.books.ensureIndex({})", "indexes.js would be left out")]
    [InlineData("old/books.json", "{}", "Add ArangoMigration.FromDirectory")]
    [InlineData("_users.json", """{"user":"ann"}""", "_users is a system collection")]
    public async Task What_would_not_be_loaded_as_it_is_written_fails_the_start(string name, string content, string expected)
    {
        using var folder = new DataFolder { ["books.json"] = "{}", [name] = content };

        Assert.Contains(expected, await server.FailAsync(folder.Migration), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keys_that_would_bypass_a_schema_fail_the_start()
    {
        using var folder = new DataFolder
        {
            ["books.structure.json"] = """{"keyOptions":{"allowUserKeys":false},"schema":{"rule":{"required":["title"]}}}""",
            ["books.json"] = """{"_key":"emma"}""",
        };

        Assert.Contains("Remove _key", await server.FailAsync(folder.Migration), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Code_files_and_queries_build_on_each_other()
    {
        using var folder = new DataFolder { ["books.json"] = """{"_key":"emma"}""" };

        var migrated = await server.MigrateAsync(
            ArangoMigration.FromCode("schema", async (database, token) =>
            {
                await database.CreateCollectionAsync("books", cancellationToken: token);
                await database.CreateIndexAsync("books", new() { ["type"] = "persistent", ["fields"] = new JsonArray("title") }, token);
            }),
            ArangoMigration.FromFile(Path.Combine(folder.Path, "books.json")),
            ArangoMigration.FromAql("INSERT { _key: 'kim' } INTO books; REMOVE 'emma' IN books"));

        Assert.Equal("""["kim"]""", await migrated.QueryAsync("FOR b IN books RETURN b._key"));
        Assert.Equal(2, (await migrated.GetAsync("index?collection=books"))["indexes"]!.AsArray().Count);
    }

    [Fact]
    public async Task Documentation_copies_and_subdirectories_with_a_migration_are_no_mistakes()
    {
        using var folder = new DataFolder
        {
            ["books.json"] = "{}",
            ["books.json.gz"] = """{"title":"copy"}""",
            ["authors.structure.json"] = """{"name":"writers"}""",
            ["more/members.json"] = "{}",
            ["docs/notes.md"] = "",
            ["README.md"] = "",
        };

        var migrated = await server.MigrateAsync(folder.Migration, ArangoMigration.FromDirectory(Path.Combine(folder.Path, "more")));

        Assert.Matches("^[^|]*named writers[^|]*[|][^|]*books.json.gz was not[^|]*$", string.Join('|', migrated.Warnings));
        Assert.Contains("README.md", Assert.Single(migrated.Remarks, remark => !remark.IsWarning).Text, StringComparison.Ordinal);
        Assert.Equal("[null]", await migrated.QueryAsync("FOR b IN books RETURN b.title"));
    }

    [Theory]
    [InlineData("books.jsonl", "{\"_key\":\"a\"}\n\n{\"_key\":\"a\"}", "books.jsonl, line 3: the collection books refused", "1210")]
    [InlineData("books.jsonl", "{}\n{\"_key\":\"a b\"}", "books.jsonl, line 2: the collection books refused", "1221")]
    [InlineData("books.json", "[\n{},\n{\"title\": Emma}\n]", "books.json, line 3", "not valid JSON")]
    [InlineData("books.json", "{}\n{\"_from\":\"a/a\",\"_to\":\"a/b\"}", "books.json, line 2", "set the type in books.structure.json")]
    [InlineData("books.structure.json", "\n{\"type\":\"edges\"}", "books.structure.json, line 2", "document or edge")]
    [InlineData("fill.aql", "RETURN 1;\n/* a\ncomment */\nINSERT {} INTO books", "fill.aql, line 4", "AQL cannot create a collection")]
    [InlineData("books.jsonl", "{}\n{\"a\":1\n{}", "books.jsonl, line 3", "The document begins in line 2")]
    [InlineData("books.structure.json", """{"indexes":[{"type":"persistant","fields":["a"]}]}""", "books.structure.json", "persistant")]
    [InlineData("fill.aql", "RETURN 1;\nRETURN 'open", "fill.aql, line 2", "has no end")]
    public async Task A_bad_file_gives_its_name_and_line(string name, string content, string location, string reason)
    {
        using var folder = new DataFolder { [name] = content };

        var message = await server.FailAsync(folder.Migration);

        Assert.Contains(location, message, StringComparison.Ordinal);
        Assert.Contains(reason, message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_duplicate_in_a_later_batch_gives_its_own_line()
    {
        var lines = Enumerable.Range(1, 2500).Select(line => $$"""{"isbn":{{(line == 2345 ? 7 : line)}}}""");
        using var folder = new DataFolder
        {
            ["books.structure.json"] = """{"indexes":[{"type":"hash","fields":["isbn"],"unique":true}]}""",
            ["books.jsonl"] = string.Join('\n', lines),
        };

        Assert.Contains("books.jsonl, line 2345:", await server.FailAsync(folder.Migration), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Code_that_throws_is_named()
    {
        var migration = ArangoMigration.FromCode("schema", static (_, _) => throw new InvalidOperationException("no"));

        Assert.Equal("The migration 'schema' failed: no", await server.FailAsync(migration));
    }

    [Fact]
    public void A_folder_that_is_missing_or_has_only_subfolders_fails_before_a_server_starts()
    {
        using var folder = new DataFolder { ["shop/books.json"] = "{}" };

        Assert.Contains("CopyToOutputDirectory", GetProblem(ArangoMigration.FromDirectory("missing")), StringComparison.Ordinal);
        Assert.Contains("Name one of its subdirectories", GetProblem(folder.Migration), StringComparison.Ordinal);

        static string GetProblem(ArangoMigration migration) =>
            Assert.Throws<SpecException>(() => (Lab.SingleServer with { Migrations = [migration] }).ToTopologySpec()).Message;
    }

    [Fact]
    public async Task An_invalid_view_fails_the_start()
    {
        using var folder = new DataFolder
        {
            ["books.json"] = """{"title":"Emma"}""",
            ["catalog.view.json"] = """{"type":"arangosearch","links":{"books":{"analyzers":["missing"]}}}""",
        };

        Assert.Matches("catalog.view.json.*missing", await server.FailAsync(folder.Migration));
    }

    [Fact]
    public async Task Search_definitions_and_a_schema_are_loaded_and_a_real_view_finds_the_documents_at_once()
    {
        using var folder = new DataFolder
        {
            ["books.json"] = """{"title":"Emma"}""",
            ["books.structure.json"] = """
                {
                  "keyOptions": {"type":"padded"},
                  "schema": {"rule":{"required":["title"]}},
                  "indexes": [{"type":"inverted","fields":["title"],"analyzer":"words"},{"fields":["tags[*]"],"unique":true}]
                }
                """,
            ["words.analyzer.json"] = """{"type":"segmentation","properties":{}}""",
            ["catalog.view.json"] = """{"type":"arangosearch","links":{"books":{"includeAllFields":true}}}""",
        };

        var migrated = await server.MigrateAsync(folder.Migration);

        Assert.Empty(migrated.Warnings);
        Assert.Equal("[16]", await migrated.QueryAsync("WITH catalog FOR b IN books RETURN LENGTH(b._key)"));
        var refusal = await Assert.ThrowsAsync<ArangoRequestException>(() => migrated.QueryAsync("INSERT {} INTO books"));
        Assert.Equal(1620, refusal.Response?.ErrorNumber);
        if (!Lab.TestedArangod.IsEmulator)
        {
            Assert.Equal("""["Emma"]""", await migrated.QueryAsync("FOR b IN catalog SEARCH b.title == 'Emma' RETURN b.title"));
        }
    }
}
