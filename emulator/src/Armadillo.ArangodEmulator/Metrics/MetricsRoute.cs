using System.Text;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Metrics;

/// <summary>/_admin/metrics and, before 4.0, /_admin/metrics/v2: the metrics that this server has real values for.</summary>
internal sealed class MetricsRoute(ServerContext server) : IRoute
{
    private readonly ProcessMetrics _process = new(server);

    public IEnumerable<string> Paths => ["/_admin/metrics"];

    public Task HandleAsync(ServerRequest request)
    {
        if (server.Options.Flag("server.harden") && !request.Identity.IsAdmin)
        {
            return request.ForbiddenAsync();
        }

        if (!request.IsGet)
        {
            return request.ErrorAsync(400, 405, "method not supported");
        }

        if (request.Suffixes is ["v2"] && server.Options.Table.Build.Series == ReleaseSeries.V4_0)
        {
            return request.UnknownPathAsync();
        }

        // The parameters ask for the metrics of other servers, or in the binary form in which servers tell them each other.
        if (request.Suffixes is not ([] or ["v2"]) || (request.Query("serverId") ?? request.Query("type") ?? request.Query("mode")) is not null)
        {
            return request.NotEmulatedAsync();
        }

        return !server.Options.Flag("server.export-metrics-api")
            ? request.ErrorAsync(404, 404, "not found")
            : TextAsync(request, Text());
    }

    private static async Task TextAsync(ServerRequest request, string text)
    {
        var response = request.Context.Response;
        response.ContentType = "text/plain";
        var bytes = Encoding.UTF8.GetBytes(text);
        response.ContentLength = bytes.Length;
        await response.Body.WriteAsync(bytes, request.Aborted);
    }

    private string Text()
    {
        var text = new MetricsText(server.State.Role.Name());
        text.Add("arangodb_aql_all_query_total", server.Cursors.Queries);
        text.Add("arangodb_aql_cursors_active", server.Cursors.Count);
        text.Add("arangodb_logger_errors_total", server.Log.Errors);
        text.Add("arangodb_logger_warnings_total", server.Log.Warnings);

        // A line is written when it is made, so none is ever dropped.
        text.Add("arangodb_logger_messages_dropped_total", 0);
        RequestMetrics.Add(text, server);
        _process.Add(text);
        DataMetrics.Add(text, server);
        server.Agent?.AddMetrics(text);
        return text.ToString();
    }
}
