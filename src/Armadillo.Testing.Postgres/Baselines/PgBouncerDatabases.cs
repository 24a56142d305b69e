using System.Text.RegularExpressions;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// Lists the databases of PgBouncer that are paused or disabled. Its console hides one that has no connection, even then. Its log names
/// the databases that any client has given such a command for, and any other command for one makes the console show it for a moment.
/// </summary>
internal sealed partial class PgBouncerDatabases(Instance instance, PgBouncerConsole console)
{
    private const int MaxAttempts = 10;

    private readonly HashSet<string> _suspects = new(StringComparer.Ordinal);
    private long _logOffset;

    /// <summary>Returns for example <c>database shop paused</c>, in a stable order.</summary>
    public async Task<IReadOnlyList<string>> DescribeAsync(CancellationToken cancellationToken)
    {
        await ReadLogAsync(cancellationToken).ConfigureAwait(false);
        var rows = await ListAsync(cancellationToken).ConfigureAwait(false);
        foreach (var name in _suspects.Except(rows.Select(row => row["name"]!)).ToList())
        {
            rows.AddRange(await FindHiddenAsync(name, cancellationToken).ConfigureAwait(false));
        }

        var paused = rows.Where(row => row["paused"] != "0").Select(row => row["name"]!).ToList();
        var disabled = rows.Where(row => row["disabled"] != "0").Select(row => row["name"]!).ToList();
        _suspects.IntersectWith([.. paused, .. disabled]);
        return
        [
            .. paused.Select(name => $"database {name} paused").Concat(disabled.Select(name => $"database {name} disabled"))
                .Order(StringComparer.Ordinal),
        ];
    }

    [GeneratedRegex(" (?:PAUSE|DISABLE|KILL) '(?<name>.+)' command issued")]
    private static partial Regex Command();

    private async Task<List<IReadOnlyDictionary<string, string?>>> ListAsync(CancellationToken cancellationToken) =>
        [.. await console.ExecuteAsync("SHOW DATABASES", cancellationToken).ConfigureAwait(false)];

    private async Task<List<IReadOnlyDictionary<string, string?>>> FindHiddenAsync(string name, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            // It has no connection to wait for.
            await console.ExecuteAsync($"WAIT_CLOSE {PostgresAccess.Quote(name)}", cancellationToken).ConfigureAwait(false);
            if ((await ListAsync(cancellationToken).ConfigureAwait(false)).FindAll(row => row["name"] == name) is [_, ..] found)
            {
                return found;
            }
        }

        throw new InvalidOperationException($"{instance.Name} does not show whether the database {name} is paused");
    }

    private async Task ReadLogAsync(CancellationToken cancellationToken)
    {
        if (!File.Exists(instance.Log.StandardErrorPath))
        {
            return;
        }

        using var file = File.Open(instance.Log.StandardErrorPath, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        file.Position = _logOffset <= file.Length ? _logOffset : 0;
        using var reader = new StreamReader(file);
        while (await reader.ReadLineAsync(cancellationToken).ConfigureAwait(false) is { } line)
        {
            _suspects.UnionWith(Command().Matches(line).Select(command => command.Groups["name"].Value));
        }

        _logOffset = file.Position;
    }
}
