using System.Data.Common;
using System.Net;
using System.Net.Http.Headers;
using System.Text;

namespace Library.Web;

/// <summary>A small client of ArangoDB's HTTP API, in the place where an application has its driver.</summary>
internal sealed class Database : IDisposable
{
    private readonly HttpClient _client = new();

    public Database(string connectionString)
    {
        var settings = new DbConnectionStringBuilder { ConnectionString = connectionString };
        _client.BaseAddress = new Uri($"{settings["Server"]}/_db/{settings["Database"]}/_api/");
        if (settings.TryGetValue("User", out var user))
        {
            settings.TryGetValue("Password", out var password);
            var credentials = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"));
            _client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", credentials);
        }
    }

    public async Task<bool> ExistsAsync(string collection, string key)
    {
        using var response = await _client.GetAsync($"document/{collection}/{Uri.EscapeDataString(key)}");
        return response.StatusCode != HttpStatusCode.NotFound && response.EnsureSuccessStatusCode().IsSuccessStatusCode;
    }

    /// <returns>False when a unique index refuses the document.</returns>
    public async Task<bool> TryInsertAsync(string collection, object document)
    {
        using var response = await PostAsync($"document/{collection}", document);
        return response.StatusCode != HttpStatusCode.Conflict && response.EnsureSuccessStatusCode().IsSuccessStatusCode;
    }

    /// <summary>Returns the first 1,000 results of a query.</summary>
    public async Task<List<T>> QueryAsync<T>(string query, object bindVars)
    {
        using var response = await PostAsync("cursor", new { query, bindVars });
        var batch = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Batch<T>>();
        return batch!.Result;
    }

    public void Dispose() => _client.Dispose();

    /// <summary>ArangoDB needs the length of a body in advance, which <c>PostAsJsonAsync</c> does not send.</summary>
    private async Task<HttpResponseMessage> PostAsync(string path, object body)
    {
        using var content = JsonContent.Create(body);
        await content.LoadIntoBufferAsync();
        return await _client.PostAsync(path, content);
    }

    private sealed record Batch<T>(List<T> Result);
}
