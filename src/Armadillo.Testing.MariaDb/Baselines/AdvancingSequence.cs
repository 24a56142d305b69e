using System.Globalization;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>Lets a sequence continue after a reset, behind the values that the server had cached.</summary>
/// <param name="name">The sequence.</param>
/// <param name="counters">Decides where it continues.</param>
/// <param name="direction">Its increment, 1 or -1.</param>
/// <param name="baseline">Its next value at the baseline.</param>
/// <param name="last">Its last value.</param>
internal sealed class AdvancingSequence(TableName name, AdvancingCounters counters, Int128 direction, Int128 baseline, Int128 last)
{
    private Int128? _restartedAt;

    public async Task ResetAsync(SqlSession session, LockRetry retry, CancellationToken cancellationToken)
    {
        var query = $"SELECT next_not_cached_value FROM {name.Quoted}";
        var rows = await retry.RunAsync(() => session.QueryAsync(query, cancellationToken), cancellationToken).ConfigureAwait(false);
        var current = Int128.Parse(rows[0][0], CultureInfo.InvariantCulture);
        counters.Observe(name.Quoted, baseline * direction, current * direction, last * direction);
        var next = counters.ChoosePosition(name.Quoted, baseline * direction) * direction;

        // The restart also empties the cache, whose position no query shows.
        if (current != next || current != (_restartedAt ?? baseline))
        {
            var restart = string.Create(CultureInfo.InvariantCulture, $"ALTER SEQUENCE {name.Quoted} RESTART WITH {next}");
            await retry.RunAsync(() => session.QueryAsync(restart, cancellationToken), cancellationToken).ConfigureAwait(false);
            _restartedAt = next;
        }
    }
}
