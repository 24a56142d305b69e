using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Runtime;

/// <param name="name">Empty for a variable that the parser has introduced.</param>
/// <param name="slot">Its place in a row.</param>
internal sealed class Variable(string name, int slot)
{
    public string Name { get; } = name;

    public int Slot { get; } = slot;

    /// <summary>Whether its value is known before the query runs.</summary>
    public bool IsConstant { get; set; }

    public bool IsUsed { get; set; }
}

/// <summary>
/// The current values of all variables. A query has one row, which its operations change and pass on; an operation that needs all its
/// input first saves the values and restores them later.
/// </summary>
internal sealed class Row(QueryContext context, int variableCount)
{
    private readonly AqlValue[] _values = new AqlValue[variableCount];
    private AqlValue[]? _lastSaved;

    public QueryContext Context { get; } = context;

    public AqlValue this[Variable variable]
    {
        get => _values[variable.Slot];
        set => _values[variable.Slot] = value;
    }

    /// <summary>Sets a variable that the query may have left out.</summary>
    public void Set(Variable? variable, AqlValue value)
    {
        if (variable is not null)
        {
            this[variable] = value;
        }
    }

    public AqlValue[] Save()
    {
        // What successive rows share, such as a variable of an outer loop, takes memory only once.
        for (var i = 0; i < _values.Length; i++)
        {
            var isShared = _lastSaved is not null && _values[i].SharesContentWith(_lastSaved[i]);
            Context.Memory.Hold(isShared ? AqlValue.BaseSize : _values[i].Size);
        }

        _lastSaved = [.. _values];
        return _lastSaved;
    }

    public void Restore(AqlValue[] saved) => saved.CopyTo(_values, 0);
}
