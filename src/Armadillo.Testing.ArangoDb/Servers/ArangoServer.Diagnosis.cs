using System.Globalization;
using Armadillo.Testing.ArangoDb.Servers;

namespace Armadillo.Testing.ArangoDb;

public sealed partial class ArangoServer
{
    /// <summary>Since 3.10, this is the same as <c>/_admin/metrics/v2</c>, which 4.0 has removed.</summary>
    internal const string MetricsPath = "/_admin/metrics";

    /// <summary>Reads the server's own metrics. Keys are names with labels, as the server writes them.</summary>
    /// <exception cref="ArangoRequestException">The server does not respond, or has switched its metrics off.</exception>
    /// <exception cref="InstanceCrashedException">An instance of the topology crashed.</exception>
    public async Task<IReadOnlyDictionary<string, double>> GetMetricsAsync(CancellationToken cancellationToken = default) =>
        ParseMetrics((await SendOrThrowAsync(HttpMethod.Get, MetricsPath, null, cancellationToken).ConfigureAwait(false)).Body);

    /// <inheritdoc cref="ArangoTopologyClient.GetForReportAsync"/>
    internal Task<(ArangoResponse? Response, string Problem)> GetForReportAsync(string path, CancellationToken cancellationToken) =>
        _connection.GetForReportAsync(this, path, cancellationToken);

    internal static IReadOnlyDictionary<string, double> ParseMetrics(string text)
    {
        var metrics = new Dictionary<string, double>(StringComparer.Ordinal);
        foreach (var line in text.Split('\n').Where(line => !line.StartsWith('#')))
        {
            // A label may contain spaces.
            var separatorIndex = line.LastIndexOf(' ');
            if (separatorIndex > 0 && double.TryParse(line.AsSpan(separatorIndex + 1), CultureInfo.InvariantCulture, out var value))
            {
                metrics[line[..separatorIndex]] = value;
            }
        }

        return metrics;
    }

    /// <summary>
    /// Writes a heap profile, which <c>jeprof</c> reads. The server must be a build with memory profiling, and have <c>MALLOC_CONF=prof:true</c> in its
    /// environment.
    /// </summary>
    /// <returns>Path of the file, in the server's directory.</returns>
    /// <exception cref="ArangoRequestException">The server does not respond, or fails to write the profile.</exception>
    /// <exception cref="TestSkippedException">The server is a build without memory profiling.</exception>
    /// <exception cref="InstanceCrashedException">An instance of the topology crashed.</exception>
    public async Task<string> WriteHeapProfileAsync(CancellationToken cancellationToken = default)
    {
        ArangoResponse profile;
        try
        {
            // The parameter and its 501 are undocumented. Source: RestStatusHandler.cpp, read in a version before 3.11.
            profile = await SendOrThrowAsync(HttpMethod.Get, "/_admin/status?memory=true", null, cancellationToken).ConfigureAwait(false);
        }
        catch (ArangoRequestException e) when (e.Response is { Status: 501 })
        {
            throw new TestSkippedException($"{Name} is a build without memory profiling, which a heap profile needs ({e.Response}). "
                + $"To go on without the profile, catch {nameof(TestSkippedException)}, which is no {nameof(ArangoRequestException)}");
        }

        var path = Path.Combine(Instance.Directories.Root, string.Create(CultureInfo.InvariantCulture, $"{Name}-{_connection.Time.GetUtcNow():HHmmss-fff}.heap"));
        await File.WriteAllTextAsync(path, profile.Body, cancellationToken).ConfigureAwait(false);
        return path;
    }
}
