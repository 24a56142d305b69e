using System.Text.RegularExpressions;
using Armadillo.ArangodEmulator.Tests.Processes;

namespace Armadillo.ArangodEmulator.Tests.Routes;

public sealed partial class FigureTests
{
    [Fact]
    public async Task Metrics_have_help_type_and_role_and_count_what_happened()
    {
        await using var server = await SingleServer.ReadyAsync("--server.authentication", "false");
        await server.GetAsync("/_api/version");
        await Requests.SendAsync(HttpMethod.Post, server.Port, "/_api/collection", body: """{"name":"things"}""");
        var text = await Requests.TextAsync(server.Port, "/_admin/metrics/v2");
        var lines = text.TrimEnd('\n').Split('\n');
        Assert.All(lines, static l => Assert.Matches(MetricLine(), l));
        Assert.Contains("arangodb_http_request_statistics_http_get_requests_total{role=\"SINGLE\"} 1", lines);
        Assert.Contains("arangodb_http_request_statistics_http_post_requests_total{role=\"SINGLE\"} 1", lines);
        Assert.Contains("arangodb_client_connection_statistics_total_time_bucket{le=\"+Inf\",role=\"SINGLE\"} 2", lines);
        Assert.Contains("arangodb_client_connection_statistics_total_time_count{role=\"SINGLE\"} 2", lines);
        Assert.Contains("# TYPE arangodb_client_connection_statistics_bytes_sent histogram", lines);
        Assert.Contains("arangodb_client_connection_statistics_client_connections{role=\"SINGLE\"} 1", lines);
        Assert.Contains("arangodb_http_response_code_total{role=\"SINGLE\",code=\"200\"} 2", lines);
        Assert.Contains("arangodb_http1_connections_total{role=\"SINGLE\"} 1", lines);
        Assert.Contains("arangodb_request_body_size_http1_bucket{role=\"SINGLE\",le=\"191\"} 2", lines);
        Assert.Contains("arangodb_metadata_number_of_collections{role=\"SINGLE\"} 1", lines);
        Assert.Contains("arangodb_metadata_number_of_databases{role=\"SINGLE\"} 1", lines);
        Assert.Equal(501, (await server.GetAsync("/_admin/metrics/v2?type=db_json")).Status);
        Assert.Equal(400, (await Requests.SendAsync(HttpMethod.Post, server.Port, "/_admin/metrics/v2")).Status);
        await server.RestartAsync("--server.authentication", "false", "--server.export-metrics-api", "false");
        Assert.Equal(404, (await server.GetAsync("/_admin/metrics/v2")).Status);
    }

    [Fact]
    public async Task Version_4_has_only_the_path_without_v2()
    {
        await using var server = await SingleServer.ReadyAsync("--server.authentication", "false", "--emulator.version", "4.0.0");
        Assert.Equal(404, (await server.GetAsync("/_admin/metrics/v2")).Status);
        Assert.Contains("# TYPE", await Requests.TextAsync(server.Port, "/_admin/metrics"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Memory_and_cores_are_what_the_environment_says()
    {
        using var scratch = new ScratchDirectory();
        var port = FreePorts.One();
        await using var process = EmulatorProcess.Start(
            [("ARANGODB_OVERRIDE_DETECTED_TOTAL_MEMORY", "3GiB"), ("ARANGODB_OVERRIDE_DETECTED_NUMBER_OF_CORES", "7")],
            SingleServer.Arguments(port, scratch.At("data"), "--server.authentication", "false"));
        await process.WaitUntilReadyAsync();
        var metrics = await Requests.TextAsync(port, "/_admin/metrics/v2");
        Assert.Contains("arangodb_server_statistics_physical_memory{role=\"SINGLE\"} 3221225472\n", metrics, StringComparison.Ordinal);
        Assert.Contains("arangodb_server_statistics_cpu_cores{role=\"SINGLE\"} 7\n", metrics, StringComparison.Ordinal);
    }

    [GeneratedRegex("""^(# HELP [a-z0-9_]+ .+|# TYPE [a-z0-9_]+ (counter|gauge|histogram)|[a-z0-9_]+\{([a-z_]+="[^"]*",)?role="SINGLE"(,[a-z]+="[^"]*")?\} [0-9.]+)$""")]
    private static partial Regex MetricLine();
}
