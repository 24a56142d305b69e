using System.Globalization;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>The positions of the sequences of one database: those of the baseline, and for block sequences the furthest so far.</summary>
internal sealed class StoredSequences
{
    private readonly Dictionary<uint, Position> _positions = [];

    /// <summary>Whether a block sequence was found ahead of its baseline.</summary>
    public bool HasAdvanced { get; private set; }

    public async Task SaveAsync(NpgsqlConnection connection, IEnumerable<Relation> sequences, CancellationToken cancellationToken)
    {
        foreach (var sequence in sequences)
        {
            _positions[sequence.Id] = await ReadAsync(connection, sequence, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the next value of a sequence, negated if it descends; null for a sequence that the baseline lacks.</summary>
    public Int128? FindProgress(Relation sequence) => _positions.GetValueOrDefault(sequence.Id)?.GetProgress(sequence);

    /// <summary>Returns what sets a locked sequence back; null for a new one, for which a restart is enough.</summary>
    public string? BuildRestoreStatement(Relation sequence) => _positions.ContainsKey(sequence.Id) ? BuildSetStatement(sequence) : null;

    /// <summary>Remembers how far block sequences have advanced, and advances those that a test or the slow path has set back.</summary>
    public async Task KeepAheadAsync(NpgsqlConnection connection, IEnumerable<Relation> sequences, CancellationToken cancellationToken)
    {
        foreach (var sequence in sequences)
        {
            var current = await ReadAsync(connection, sequence, cancellationToken).ConfigureAwait(false);
            if (current.GetProgress(sequence) >= _positions[sequence.Id].GetProgress(sequence))
            {
                HasAdvanced |= current != _positions[sequence.Id];
                _positions[sequence.Id] = current;
            }
            else
            {
                await connection.ExecuteAsync([BuildSetStatement(sequence)], cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static async Task<Position> ReadAsync(NpgsqlConnection connection, Relation sequence, CancellationToken cancellationToken) =>
        (await connection.QueryAsync(
            $"SELECT last_value, is_called FROM {sequence.Name}",
            row => new Position(row.GetInt64(0), row.GetBoolean(1)),
            cancellationToken).ConfigureAwait(false))[0];

    private string BuildSetStatement(Relation sequence) => string.Create(
        CultureInfo.InvariantCulture, $"SELECT setval({sequence.Id}, {_positions[sequence.Id].Value}, {_positions[sequence.Id].IsCalled})");

    private sealed record Position(long Value, bool IsCalled)
    {
        /// <summary>Returns a number that grows with each value that the sequence hands out.</summary>
        public Int128 GetProgress(Relation sequence) =>
            ((Int128)Value + (IsCalled ? sequence.Increment : 0)) * Math.Sign(sequence.Increment);
    }
}
