using System.ComponentModel;

namespace Armadillo.Testing.Hosts;

/// <summary>A cache from which the reset evicts the entries that are not in the baseline. Register it in the application.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IResettableCache
{
    /// <summary>The keys of its entries.</summary>
    IEnumerable<object> Keys { get; }

    /// <summary>Returns an object that stays the same until the entry is written again; <see langword="null"/> for no entry.</summary>
    object? Find(object key);

    /// <summary>Evicts an entry.</summary>
    void Evict(object key);

    /// <summary>Gives an entry a value that <see cref="Find"/> has returned earlier. Default: evicts it.</summary>
    void Restore(object key, object value) => Evict(key);
}
