using System.Collections;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// Where the rows of the baseline are in the file of a large table. A block that is not suspect holds exactly the rows that the map
/// assigns to it. All other rows of the baseline are in suspect blocks, or are missing.
/// </summary>
/// <param name="file">The number of the table's file.</param>
/// <param name="blocks">The block of each row of the baseline.</param>
internal sealed class BlockMap(uint file, uint[] blocks)
{
    private const uint Nowhere = uint.MaxValue;

    /// <summary>Null when all blocks are suspect.</summary>
    private HashSet<uint>? _suspects = [];

    public uint File { get; private set; } = file;

    /// <summary>The suspect blocks as ranges that exclude their end; null for all blocks.</summary>
    public List<(uint Begin, uint End)>? SuspectRanges
    {
        get
        {
            if (_suspects is null)
            {
                return null;
            }

            var ranges = new List<(uint Begin, uint End)>();
            foreach (var block in _suspects.Order())
            {
                if (ranges.Count > 0 && ranges[^1].End == block)
                {
                    ranges[^1] = (ranges[^1].Begin, block + 1);
                }
                else
                {
                    ranges.Add((block, block + 1));
                }
            }

            return ranges;
        }
    }

    public BlockMap Copy() => new(File, [.. blocks]) { _suspects = _suspects?.ToHashSet() };

    public void Suspect(IEnumerable<uint> written) => _suspects?.UnionWith(written);

    public void SuspectAll() => _suspects = null;

    /// <summary>Notes the current file. TRUNCATE, VACUUM FULL and CLUSTER fill a new one without logging its rows.</summary>
    public void MoveTo(uint currentFile)
    {
        if (currentFile != File)
        {
            SuspectAll();
            File = currentFile;
        }
    }

    /// <summary>Takes the rows out of the suspect blocks, and returns all rows that have no block, in ascending order.</summary>
    public List<int> ReleaseSuspectRows()
    {
        var isSuspect = new BitArray(_suspects is { Count: > 0 } ? checked((int)_suspects.Max() + 1) : 0);
        foreach (var block in _suspects ?? [])
        {
            isSuspect[(int)block] = true;
        }

        var rows = new List<int>();
        var limit = (uint)isSuspect.Length;
        for (var row = 0; row < blocks.Length; row++)
        {
            var block = blocks[row];
            if (_suspects is null || block == Nowhere || (block < limit && isSuspect[(int)block]))
            {
                blocks[row] = Nowhere;
                rows.Add(row);
            }
        }

        return rows;
    }

    public void Place(int row, uint block) => blocks[row] = block;

    public bool IsPlaced(int row) => blocks[row] != Nowhere;

    /// <summary>Returns whether a row lies in a later block than the row after it. A missing row counts as being at the end.</summary>
    public bool IsBehindNext(int row) => row + 1 < blocks.Length && blocks[row] > blocks[row + 1];

    public uint GetBlock(int row) => blocks[row];

    /// <summary>Returns the first row in the block of a row.</summary>
    public int FindFirstInBlockOf(int row) => Array.IndexOf(blocks, blocks[row]);

    /// <summary>Ends a comparison of the suspect blocks. Those with rows that the baseline lacks stay suspect.</summary>
    public void Clear(IEnumerable<uint> stillSuspect) => _suspects = [.. stillSuspect];
}
