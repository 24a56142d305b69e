using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>What a test can change on PgBouncer's console: settings, and databases that are paused or disabled.</summary>
internal sealed class PgBouncerBaseline(Topology topology, Instance instance, PgBouncerConsole console) : ServerBaseline(topology, instance)
{
    private IReadOnlyList<string> _state = [];

    public override async Task CaptureAsync(CancellationToken cancellationToken) =>
        _state = await DumpAsync(cancellationToken).ConfigureAwait(false);

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken) =>
        (await DumpAsync(cancellationToken).ConfigureAwait(false)).Except(_state).FirstOrDefault() is { } change
            ? $"the test left {change}"
            : null;

    /// <summary>Its state is in its memory only.</summary>
    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        // A graceful stop would wait for clients that a pause holds.
        await Instance.KillAsync(cancellationToken).ConfigureAwait(false);
        await Instance.StartAsync(cancellationToken).ConfigureAwait(false);
        console.IsPausedAsWhole = false;
        var current = await DumpAsync(cancellationToken).ConfigureAwait(false);
        if (!current.SequenceEqual(_state))
        {
            throw new InvalidOperationException($"the fixture has changed {Instance.Name} on its console, which a restart undoes");
        }
    }

    public override async Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken)
    {
        var settings = await console.ExecuteAsync("SHOW CONFIG", cancellationToken).ConfigureAwait(false);
        var databases = await console.ExecuteAsync("SHOW DATABASES", cancellationToken).ConfigureAwait(false);
        return
        [
            .. settings.Select(row => $"the setting {row["key"]} = {row["value"]}"),
            .. databases.Where(row => row["paused"] != "0").Select(row => $"database {row["name"]} paused"),
            .. databases.Where(row => row["disabled"] != "0").Select(row => $"database {row["name"]} disabled"),
            .. console.IsPausedAsWhole ? ["all databases paused"] : Array.Empty<string>(),
        ];
    }
}
