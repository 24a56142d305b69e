using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>A table of which the reset writes all rows again, in the order of the baseline.</summary>
/// <param name="table">The table.</param>
/// <param name="path">The file with its rows.</param>
internal sealed class ReloadedTable(Relation table, string path)
{
    /// <summary>Whether a plain reload has put rows into the gaps of earlier pages, as happens when their widths differ.</summary>
    private bool _fillsGaps;

    /// <summary>Replaces the rows.</summary>
    /// <returns>Why their order could not be restored; null when nothing is known against it.</returns>
    public async Task<string?> ReloadAsync(NpgsqlConnection connection, ResetTransaction transaction, CancellationToken cancellationToken)
    {
        // Others may write to a busy table, so a comparison would say nothing.
        if (!_fillsGaps || transaction.IsBusy(table))
        {
            await ReplaceRowsAsync(connection, cancellationToken).ConfigureAwait(false);
            if (transaction.IsBusy(table) || await IsInOrderAsync(connection, cancellationToken).ConfigureAwait(false))
            {
                return null;
            }
        }

        _fillsGaps = true;
        var obstacle = await transaction.TryAppendOnlyAsync(table, cancellationToken).ConfigureAwait(false);
        await ReplaceRowsAsync(connection, cancellationToken).ConfigureAwait(false);
        return obstacle is null || await IsInOrderAsync(connection, cancellationToken).ConfigureAwait(false) ? null : obstacle;
    }

    private async Task ReplaceRowsAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await connection.ExecuteAsync([$"DELETE FROM ONLY {table.Name}"], cancellationToken).ConfigureAwait(false);
        await connection.ImportTableAsync(table.Name, path, cancellationToken).ConfigureAwait(false);
    }

    private async Task<bool> IsInOrderAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        using var file = File.OpenRead(path);
        using var rows = await connection.BeginExportAsync($"COPY {table.Name} TO STDOUT", cancellationToken).ConfigureAwait(false);
        var found = new byte[1 << 13];
        var saved = new byte[found.Length];
        var isEqual = true;
        while (await rows.BaseStream.ReadAsync(found, cancellationToken).ConfigureAwait(false) is > 0 and var count)
        {
            var length = await file.ReadAtLeastAsync(saved.AsMemory(0, count), count, throwOnEndOfStream: false, cancellationToken)
                .ConfigureAwait(false);
            isEqual &= found.AsSpan(0, count).SequenceEqual(saved.AsSpan(0, length));
        }

        return isEqual;
    }
}
