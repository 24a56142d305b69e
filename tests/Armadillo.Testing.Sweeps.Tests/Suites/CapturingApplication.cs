using System.Threading.Channels;
using Armadillo.Testing.Sweeps.Suites;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

/// <summary>An application on Kestrel with the middleware that captures its requests.</summary>
internal sealed class CapturingApplication : IAsyncDisposable
{
    private readonly Channel<Capture> _captured = Channel.CreateUnbounded<Capture>();
    private readonly HttpClient _client = new();
    private WebApplication _application = null!;

    public static async Task<CapturingApplication> StartAsync(Action<WebApplication> map, Action<IServiceCollection>? configure = null)
    {
        var capturing = new CapturingApplication();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        configure?.Invoke(builder.Services);
        CaptureAssembly.AddMiddleware(builder.Services, async passAsync =>
        {
            var request = await passAsync();
            capturing._captured.Writer.TryWrite(new Capture(request.Route, request.Status, request.User)
            {
                SendAsync = async keepsUser => (await request.SendAsync(keepsUser, CancellationToken.None)).Response,
                Routes = [.. request.ListRoutes()],
                ListMutationsAsync = () => request.ListMutationsAsync!(CancellationToken.None),
            });
        });
        capturing._application = builder.Build();
        map(capturing._application);
        await capturing._application.StartAsync();
        capturing._client.BaseAddress = new Uri(capturing._application.Urls.Single());
        return capturing;
    }

    /// <returns>The request as it was captured, with the status that the client has got from Kestrel.</returns>
    public async Task<Capture> PostAsync(string path, HttpContent? content = null, string? host = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = content, Headers = { Host = host } };
        using var response = await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return await _captured.Reader.ReadAsync() with { ClientStatus = (int)response.StatusCode };
    }

    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        return _application.DisposeAsync();
    }
}

internal sealed record Capture(string? Route, int Status, string User)
{
    public int ClientStatus { get; init; }

    public required Func<bool, Task<HttpResponseMessage>> SendAsync { get; init; }

    public required List<string> Routes { get; init; }

    public required Func<Task<List<string>?>> ListMutationsAsync { get; init; }
}
