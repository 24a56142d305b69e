using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Runtime;

/// <summary>Counts what the rows and the result of a query hold. As arangod does, it checks the limit every 32 KiB.</summary>
/// <param name="limit">Bytes; 0 for no limit but the emulator's own.</param>
internal sealed class QueryMemory(long limit)
{
    private const int ChunkBytes = 32 * 1024;

    private readonly long _limit = limit is > 0 and < AqlValue.MaxSize ? limit : AqlValue.MaxSize;

    /// <summary>Whether the limit is lower than the emulator's own.</summary>
    public bool IsRestricted => _limit < AqlValue.MaxSize;

    /// <summary>Bytes.</summary>
    public long Held { get; private set; }

    /// <summary>The most that was held, in whole chunks.</summary>
    public long Peak { get; private set; }

    /// <exception cref="QueryError">500 and 32: more than the limit.</exception>
    public void Hold(long bytes)
    {
        Held += bytes;
        if (Held < Peak + ChunkBytes)
        {
            return;
        }

        Peak = Held / ChunkBytes * ChunkBytes;
        if (Held > _limit)
        {
            throw QueryError.TooMuchMemory();
        }
    }

    /// <summary>Releases what was added since <see cref="Held"/> had this value.</summary>
    public void ReleaseTo(long held) => Held = held;
}
