namespace Armadillo.Testing.Protocols;

/// <summary>The method and the address of an HTTP request, as the client has sent them.</summary>
/// <param name="Method">For example <c>POST</c>.</param>
/// <param name="Path">The path, with its escapes.</param>
/// <param name="Query">What follows the question mark; empty for nothing. It may contain secrets.</param>
public sealed record HttpRequestTarget(string Method, string Path, string Query);
