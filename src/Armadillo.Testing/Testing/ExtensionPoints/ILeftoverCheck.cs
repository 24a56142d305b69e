namespace Armadillo.Testing;

/// <summary>
/// Finds one kind of thing that a test may leave behind on its servers, for example databases. What exists after a test and did not
/// exist before it is a leftover of the test. Register it in the container.
/// </summary>
internal interface ILeftoverCheck
{
    /// <summary>What one item is, for example <c>database</c>.</summary>
    string Kind { get; }

    /// <summary>A sentence for the message about such leftovers, which says how to avoid it. Default: none.</summary>
    string? Advice => null;

    /// <summary>Lists the existing items by unique names, in the order in which leftovers must be removed.</summary>
    /// <param name="cancellationToken">Cancels the request.</param>
    Task<IReadOnlyCollection<string>> ListAsync(CancellationToken cancellationToken);

    /// <summary>Removes an item that a test left.</summary>
    /// <param name="item">A name that <see cref="ListAsync"/> returned. The item may be gone already.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    Task RemoveAsync(string item, CancellationToken cancellationToken);
}
