using System.Data.Common;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.NotesProgram;

/// <summary>Stores notes in an ArangoDB server without authentication.</summary>
public sealed class Notes(string connectionString)
{
    private static readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });

    public string ConnectionString => connectionString;

    /// <summary>Leaves one note for each start, or only for the first.</summary>
    public async Task MigrateAsync(bool seedsOnce)
    {
        var creation = await PostAsync("collection", new { name = "notes" });
        if (creation.IsSuccessStatusCode || !seedsOnce)
        {
            await AddAsync("startup");
        }
    }

    public async Task AddAsync(string text) => (await PostAsync("document/notes", new { text })).EnsureSuccessStatusCode();

    public async Task<string> ListAsync()
    {
        var response = await PostAsync("cursor", new { query = "FOR note IN notes SORT note.text RETURN note.text" });
        return string.Join(' ', (await response.Content.ReadFromJsonAsync<JsonNode>())!["result"]!.AsArray());
    }

    private async Task<HttpResponseMessage> PostAsync(string route, object body)
    {
        var login = new DbConnectionStringBuilder { ConnectionString = connectionString };
        using var content = JsonContent.Create(body);
        await content.LoadIntoBufferAsync();
        return await _client.PostAsync($"{login["Server"]}/_db/{login["Database"]}/_api/{route}", content);
    }
}
