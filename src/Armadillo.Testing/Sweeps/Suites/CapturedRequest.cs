// A request that an application in the test process has handled. The assembly that captures it does not reference the core, which embeds
// it, so both compile this file and exchange only types of the runtime.
//   Route        the method and the pattern of its endpoint; null without an endpoint
//   Obstacle     why it cannot be sent again; null when it can
//   Values       its headers and parameters, and its body under an empty name
//   ListRoutes   returns the routes of the application whose methods may write
global using CapturedRequest = (
    string? Route,
    string Method,
    string Path,
    int Status,
    string? Obstacle,
    System.Collections.Generic.List<(string Name, string Value)> Values,
    System.Func<System.Threading.CancellationToken, System.Threading.Tasks.Task<System.Net.Http.HttpResponseMessage>> SendAsync,
    System.Func<System.Collections.Generic.IEnumerable<string>> ListRoutes);
