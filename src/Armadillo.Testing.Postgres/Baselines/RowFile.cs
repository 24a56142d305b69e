using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>The file with the rows of one table at the baseline. A row is known by its number in the file.</summary>
internal sealed class RowFile(string path)
{
    /// <summary>Where each row begins, and where the last one ends.</summary>
    private readonly List<long> _offsets = [0];
    private readonly List<int> _hashes = [];

    public int Count => _hashes.Count;

    public long Length => _offsets[^1];

    public FileStream Create() => new(path, FileMode.Create, FileAccess.Write, FileShare.Read, bufferSize: 1 << 16);

    public FileStream Open() => new(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 1 << 14);

    public void Append(FileStream file, ReadOnlySpan<byte> line)
    {
        file.Write(line);
        _offsets.Add(Length + line.Length);
        _hashes.Add(Hash(line));
    }

    public byte[] Read(FileStream file, int row)
    {
        var line = new byte[_offsets[row + 1] - _offsets[row]];
        file.Position = _offsets[row];
        file.ReadExactly(line);
        return line;
    }

    /// <summary>Begins a search for some of the rows, whose numbers are in ascending order.</summary>
    public Search Expect(FileStream file, List<int> rows) => new(this, file, rows);

    /// <summary>Deletes the surplus rows first, so that no unique value is in the way, and inserts the missing ones.</summary>
    public async Task RestoreAsync(
        NpgsqlConnection connection, Relation table, List<RowPosition> surplus, List<int> missing, CancellationToken cancellationToken)
    {
        if (surplus.Count > 0)
        {
            // The subquery hides the number of positions from the planner, which would scan the table for many.
            var positions = $"ARRAY(SELECT unnest({RowPosition.ToArray(surplus)}))";
            await connection.ExecuteAsync([$"DELETE FROM ONLY {table.Name} WHERE ctid = ANY ({positions})"], cancellationToken)
                .ConfigureAwait(false);
        }

        if (missing.Count > 0)
        {
            using var file = Open();
            var import = await connection.BeginImportAsync($"COPY {table.Name} FROM STDIN", cancellationToken).ConfigureAwait(false);
            await using var endsImport = import.ConfigureAwait(false);
            foreach (var row in missing)
            {
                await import.BaseStream.WriteAsync(Read(file, row), cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static int Hash(ReadOnlySpan<byte> line)
    {
        var hash = default(HashCode);
        hash.AddBytes(line);
        return hash.ToHashCode();
    }

    /// <summary>Rows that have not been found yet. A hash only names candidates; their bytes decide.</summary>
    internal sealed class Search
    {
        private const int None = -1;

        private readonly RowFile _owner;
        private readonly FileStream _file;
        private readonly List<int> _rows;

        /// <summary>For each hash a chain of indexes into the rows, which continues in <see cref="_next"/>.</summary>
        private readonly Dictionary<int, int> _first;
        private readonly int[] _next;

        public Search(RowFile owner, FileStream file, List<int> rows)
        {
            (_owner, _file, _rows) = (owner, file, rows);
            _first = new Dictionary<int, int>(rows.Count);
            _next = new int[rows.Count];
            for (var index = rows.Count - 1; index >= 0; index--)
            {
                var hash = owner._hashes[rows[index]];
                _next[index] = _first.GetValueOrDefault(hash, None);
                _first[hash] = index;
            }
        }

        /// <summary>Returns the number of a row with this content, which is then no longer expected; null when there is none.</summary>
        public int? Take(ReadOnlySpan<byte> line)
        {
            var hash = Hash(line);
            var previous = None;
            for (var index = _first.GetValueOrDefault(hash, None); index != None; (previous, index) = (index, _next[index]))
            {
                if (!line.SequenceEqual(_owner.Read(_file, _rows[index])))
                {
                    continue;
                }

                if (previous == None)
                {
                    _first[hash] = _next[index];
                }
                else
                {
                    _next[previous] = _next[index];
                }

                return _rows[index];
            }

            return null;
        }
    }
}
