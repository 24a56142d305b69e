using Armadillo.ArangodEmulator.Queries.Errors;

namespace Armadillo.ArangodEmulator.Queries.Values;

/// <summary>An array or an object. Its size and depth are limited, so recursion over a value cannot overflow the stack.</summary>
internal abstract class Compound
{
    /// <summary>The manual gives arangod's limit as "slightly below 200".</summary>
    public const int MaxDepth = 190;

    /// <summary>Bytes of the content, for the memory limit.</summary>
    public virtual long Size { get; protected set; }

    public int Depth { get; private set; } = 1;

    protected void Include(AqlValue member)
    {
        Size += member.Size;
        Depth = Math.Max(Depth, member.Depth + 1);
        if (Size > AqlValue.MaxSize)
        {
            throw QueryError.TooMuchMemory();
        }

        if (Depth > MaxDepth)
        {
            throw QueryError.TooMuchNesting();
        }
    }
}
