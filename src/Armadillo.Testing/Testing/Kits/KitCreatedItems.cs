namespace Armadillo.Testing.Kits;

/// <summary>Tells which items of a kit's leftover checks an HTTP request has created or removed.</summary>
/// <param name="List">Gets the server and its response, and returns the items as the checks name them.</param>
internal sealed record KitCreatedItems(Func<Instance, HttpResponseMessage, IEnumerable<(string Kind, string Item, bool Exists)>> List);
