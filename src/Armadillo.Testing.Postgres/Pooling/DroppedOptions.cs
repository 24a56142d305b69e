using System.Data.Common;
using System.Diagnostics.Metrics;
using System.Globalization;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Postgres.Pooling;

/// <summary>Warns when Npgsql connects to PgBouncer with <c>Options</c>, which our configuration of PgBouncer ignores.</summary>
/// <remarks>PgBouncer logs that only among its debug messages. Npgsql reports each new connection with the name of its pool.</remarks>
internal sealed class DroppedOptions : IDisposable
{
    private const string Warning = "a connection has Options, which PgBouncer ignores here. From 1.20 on, it applies only a few. "
        + "To refuse such a connection as an unconfigured PgBouncer does, set PgBouncerSettings[\"ignore_startup_parameters\"] to "
        + "\"extra_float_digits\". To keep the effect, use ALTER ROLE … SET.";

    private readonly Instance _pooler;
    private readonly MeterListener _listener = new();

    private DroppedOptions(Instance pooler)
    {
        _pooler = pooler;
        _listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Meter.Name == "Npgsql" && instrument.Name.EndsWith(".create_time", StringComparison.Ordinal))
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<double>((_, _, tags, _) =>
        {
            var pools = tags.ToArray().Where(tag => tag.Key.EndsWith("pool.name", StringComparison.Ordinal));
            HookBoundary.Run("check the options of a connection", () => Check(pools.FirstOrDefault().Value as string));
        });
        _listener.Start();
    }

    /// <returns>Null without a pooler, or if its settings say what it ignores.</returns>
    public static DroppedOptions? Watch(Instance? pooler, IReadOnlyDictionary<string, string> settings) =>
        pooler is null || settings.ContainsKey("ignore_startup_parameters") ? null : new DroppedOptions(pooler);

    public void Dispose() => _listener.Dispose();

    /// <param name="pool">Its connection string, unless the application has chosen another name.</param>
    private void Check(string? pool)
    {
        if (pool?.Contains("Options=", StringComparison.Ordinal) is not true)
        {
            return;
        }

        var keywords = new DbConnectionStringBuilder { ConnectionString = pool };
        if (keywords.ContainsKey("Options") && keywords.TryGetValue("Port", out var text)
            && int.TryParse(text as string, CultureInfo.InvariantCulture, out var port)
            && (port == _pooler.ClientEndpoint?.Port || port == _pooler.Endpoint?.Port))
        {
            _pooler.WarnOnce(Warning);
        }
    }
}
