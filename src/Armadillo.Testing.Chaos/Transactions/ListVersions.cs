namespace Armadillo.Testing.Chaos.Transactions;

/// <summary>What the history says about the list of one key.</summary>
internal sealed class ListVersions(string key)
{
    public string Key => key;

    public Dictionary<int, AppendedValue> Appends { get; } = [];

    public List<ListRead> Reads { get; } = [];

    /// <summary>The read with the most committed values. All others must be prefixes of it, so it gives the order of the appends.</summary>
    public ListRead? Longest { get; set; }
}

/// <summary>One append of a transaction.</summary>
internal sealed class AppendedValue(int transaction, int value, AppendedValue? previous)
{
    public int Transaction => transaction;

    public int Value => value;

    /// <summary>The same transaction's previous append to this list.</summary>
    public AppendedValue? Previous => previous;

    /// <summary>The same transaction's next append to this list.</summary>
    public AppendedValue? Next { get; set; }

    /// <summary>Its place in the longest read; -1 if that does not have it.</summary>
    public int Position { get; set; } = -1;

    /// <summary>The number of the latest read that had it, which shows a duplicate.</summary>
    public int LastRead { get; set; }
}

/// <summary>A read of a transaction that has succeeded.</summary>
/// <param name="Transaction">Its index.</param>
/// <param name="Values">What it returned.</param>
/// <param name="Committed">The committed appends among those.</param>
/// <param name="IsExternal">Whether the transaction had not yet appended to the list, so that it saw the work of others.</param>
internal sealed record ListRead(int Transaction, IReadOnlyList<int> Values, AppendedValue[] Committed, bool IsExternal)
{
    /// <summary>Whether it is a prefix of the longest read.</summary>
    public bool IsCompatible { get; set; }
}
