using System.Globalization;
using System.Text.Json.Nodes;

namespace Armadillo.ArangodEmulator.Tests.Processes;

/// <summary>
/// An empty database for tests of documents and AQL. It is on an emulator of its own, unless scripts/test-arangod.sh has started a real
/// server for the tests with the trait <c>Server=Any</c>.
/// </summary>
internal sealed class DataServer(int port, string prefix, string? authorization = null) : IAsyncDisposable
{
    private SingleServer? _own;

    public static async Task<DataServer> StartAsync()
    {
        if (Environment.GetEnvironmentVariable("TESTED_ARANGOD_PORT") is { Length: > 0 } tested)
        {
            return await CreateDatabaseAsync(int.Parse(tested, CultureInfo.InvariantCulture));
        }

        var own = await SingleServer.ReadyAsync("--server.authentication", "false", "--default-language", "en_US_POSIX");
        return new DataServer(own.Port, "") { _own = own };
    }

    public static async Task<DataServer> CreateDatabaseAsync(int port, string? authorization = null)
    {
        var name = $"d{Guid.NewGuid():N}";
        var answer = await Requests.SendAsync(HttpMethod.Post, port, "/_api/database", authorization, $$"""{"name":"{{name}}"}""");
        Assert.True(answer.Status == 201, answer.Text);
        return new DataServer(port, $"/_db/{name}", authorization);
    }

    /// <summary>Compares a value with JSON in which single quotes stand for double quotes.</summary>
    public static void AssertJson(string expected, JsonNode? actual) => Assert.True(
        JsonNode.DeepEquals(JsonNode.Parse(expected.Replace('\'', '"')), actual), $"Expected {expected}, got {actual?.ToJsonString()}");

    public Task<Answer> SendAsync(HttpMethod method, string path, string? body = null, params (string Name, string Value)[] headers) =>
        Requests.SendAsync(method, port, prefix + path, authorization, body, headers);

    public Task<Answer> GetAsync(string path) => SendAsync(HttpMethod.Get, path);

    public Task<Answer> PostAsync(string path, string body) => SendAsync(HttpMethod.Post, path, body);

    /// <summary>Sends <c>METHOD ROUTE BODY</c> with single quotes, which must succeed.</summary>
    public async Task<JsonNode> OkAsync(string request)
    {
        var answer = await CallAsync(request);
        Assert.True(answer.Status < 300, $"{request}: {answer.Text}");
        return answer.Body!;
    }

    public async Task FailsAsync(int status, int number, string request)
    {
        var answer = await CallAsync(request);
        Assert.True((answer.Status, answer.ErrorNum) == (status, number), $"{request}: expected {status}/{number}, got {answer.Text}");
    }

    public ValueTask DisposeAsync() => _own?.DisposeAsync() ?? ValueTask.CompletedTask;

    private Task<Answer> CallAsync(string request)
    {
        var parts = request.Replace('\'', '"').Split(' ', 3);
        return SendAsync(new HttpMethod(parts[0]), $"/_api/{parts[1]}", parts.ElementAtOrDefault(2));
    }
}
