namespace Armadillo.Testing.Sweeps;

/// <summary>
/// Carries the exceptions of a copy with its response, outside of all that a verdict compares. The assembly that sends the copies compiles
/// this file too.
/// </summary>
internal static class ResponseExceptions
{
    private static readonly HttpRequestOptionsKey<(Exception?, Exception[])> _key = new("Armadillo.Testing.Exceptions");

    /// <param name="response">The response.</param>
    /// <param name="unhandled">The exception that ASP.NET Core has named as the cause of the response; null for none.</param>
    /// <param name="thrown">All that were thrown before the response, in their order.</param>
    public static void Set(HttpResponseMessage response, Exception? unhandled, Exception[] thrown) =>
        (response.RequestMessage ??= new HttpRequestMessage()).Options.Set(_key, (unhandled, thrown));

    public static (Exception? Unhandled, Exception[] Thrown) Get(HttpResponseMessage response) =>
        response.RequestMessage?.Options.TryGetValue(_key, out var exceptions) == true ? exceptions : (null, []);
}
