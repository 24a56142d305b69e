using System.Text;
using Armadillo.Testing.MongoDb.Migrations;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Tests.Migrations;

/// <summary>What needs no server.</summary>
public sealed class FileTests : IDisposable
{
    private readonly SeedFolder _seed = new();

    public void Dispose() => _seed.Dispose();

    [Theory]
    [InlineData("""[{"a": "}\\"}, {"a": "ü\"{"}]""", "utf-8")]
    [InlineData("{\"a\": \"}\\\\\"}\r\n\r\n{\n\"a\": \"ü\\\"{\"\n}\n", "utf-8")]
    [InlineData("""{"a": "}\\"}{a: 'ü"{'}""", "utf-16")]
    public void Documents_are_read_from_an_array_or_one_after_another(string text, string encodingName)
    {
        var encoding = Encoding.GetEncoding(encodingName);

        var documents = Read(_seed.Add("a.json", [.. encoding.Preamble, .. encoding.GetBytes(text)]));

        Assert.Equal(["}\\", "ü\"{"], documents.Select(document => document["a"].AsString));
    }

    [Theory]
    [InlineData("{}\n{\"a\": oops}", "document 2 at line 2: ")]
    [InlineData("[\n{},\n{\"a\": 1, \"a\": 2}]", "document 2 at line 3: Duplicate")]
    [InlineData("[{},\n{\"a\": [1}", "document 2 at line 2: the file ends within this document")]
    [InlineData("[{},\n{}", "line 2: the file ends within the array")]
    [InlineData("{\n\"a\": \"open}\n{}", "line 2: a string does not end")]
    [InlineData("[1]", "line 1: expected a document")]
    [InlineData("{\0}\0", "line 1: it has a zero byte")]
    [InlineData("""{"at": {"$date": "2024-05-31T12:00:00"}}""", "document 1 at line 1: a date needs a time and an offset")]
    [InlineData("""{"at": new Date("2024-05-31")}""", "document 1 at line 1: a date needs a time and an offset")]
    [InlineData("""{"n": {"$numberDouble": "1,5"}}""", "document 1 at line 1: a number has a comma")]
    [InlineData("""{"q": {"$regex": "^a", "$options": "i"}}""", "document 1 at line 1: $regex can mean")]
    public void A_bad_file_is_refused_with_its_name_and_position(string text, string message)
    {
        var refusal = Assert.Throws<MigrationException>(() => Read(_seed.Add("a.json", text)));

        Assert.Contains($"a.json, {message}", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Text_that_would_be_misread_or_exhaust_the_stack_is_refused()
    {
        var latin = _seed.Add("latin.json", Encoding.Latin1.GetBytes("""{"a": "ü"}"""));
        var deep = _seed.Add("deep.json", $"{{\"a\": {new string('[', 100_000)}");
        var cut = _seed.Add("cut.json.gz", SeedFolder.Compress("{}\n{}\n")[..^5]);

        Assert.Contains("not valid UTF-8", Assert.Throws<MigrationException>(() => Read(latin)).Message, StringComparison.Ordinal);
        Assert.Contains("levels", Assert.Throws<MigrationException>(() => Read(deep)).Message, StringComparison.Ordinal);
        Assert.Contains("incomplete", Assert.Throws<InvalidDataException>(() => Read(cut)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Dumps_come_first_then_documents_then_numbered_files_then_scripts()
    {
        string[] names = ["011-y.metadata.json", "z.bson", "b.jsonl", "2-y.json", "10_x.js", "011-y.json", "a.js"];
        Array.ForEach([.. names, "README.md", ".gitkeep"], name => _seed.Add(name, "{}"));

        var files = MongoMigration.FromDirectory(_seed.Path).ListFiles([]);

        Assert.Equal(names, files.Select(file => Path.GetFileName(file.FullPath)));
        Assert.Equal(["y", "z", "b", "y", "", "y", ""], files.Select(file => file.Collection));
    }

    [Theory]
    [InlineData("a.json b.csv", "b.csv would be left out")]
    [InlineData("a.json more/b.json", "more would be left out")]
    [InlineData("README.md", "has nothing to load")]
    [InlineData("a.json a.jsonl", "would all be loaded into a")]
    [InlineData("1-a.json 1-a.json.gz", "would all be loaded into a")]
    [InlineData("a.json A.jsonl", "differ only in case")]
    [InlineData("shop.users.json", "collection: ")]
    [InlineData("2024_sales.json", "collection: ")]
    [InlineData("data.json load.js", "might then be loaded twice")]
    [InlineData("a.metadata.json", "the field 'read' is unknown")]
    [InlineData("a/x.bson b/x.bson", "have the databases a, b, but the tests use test")]
    public void A_directory_that_cannot_be_loaded_in_full_is_a_problem_of_the_spec(string names, string message)
    {
        Array.ForEach(names.Split(' '), name => _seed.Add(name, "{ read: './data.json' }"));
        var spec = new MongoDbSpec { Image = "mongo:8", Migrations = [MongoMigration.FromDirectory(_seed.Path)] };

        Assert.Contains(message, Assert.Throws<SpecException>(spec.ToTopologySpec).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_with_a_migration_of_its_own_is_left_to_that()
    {
        _seed.Add("a.json");
        MongoMigration[] all = [MongoMigration.FromDirectory(_seed.Path), MongoMigration.FromFile(_seed.Add("shop.b.json"), "b")];

        Assert.Equal(["a", "b"], all.SelectMany(migration => migration.ListFiles(all)).Select(file => file.Collection));
    }

    [Fact]
    public void A_subdirectory_is_left_to_other_migrations_only_if_they_load_all_of_it()
    {
        Array.ForEach(["a.json", "more/c.json"], name => _seed.Add(name));
        MongoMigration[] all = [MongoMigration.FromDirectory(_seed.Path), MongoMigration.FromFile(_seed.Add("more/b.json"))];

        Assert.Contains("left out", Assert.Throws<MigrationException>(() => all[0].ListFiles(all)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_reused_server_depends_on_the_metadata_of_a_file_and_on_the_directory_of_a_script()
    {
        var (metadata, documents) = (_seed.Add("a.metadata.json", "{}"), _seed.Add("a.json"));
        MongoMigration[] migrations = [MongoMigration.FromFile(documents), MongoMigration.FromFile(_seed.Add("init.js"))];

        Assert.Equal([metadata, documents, _seed.Path], ((ITopologySpec)new MongoDbSpec { Migrations = migrations }).FindInputFiles());
    }

    private static List<BsonDocument> Read(string path) =>
        [.. new JsonDocuments(new MigrationFile(path, path, FileKind.Json)).Read().Select(text => text.Parse())];
}
