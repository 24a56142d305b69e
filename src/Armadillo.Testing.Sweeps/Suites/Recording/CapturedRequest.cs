// A request that an application in the test process has handled. The assembly that captures it does not reference this one, which embeds
// it, so both compile this file and exchange only types of the runtime.
//   Route               the method and the pattern of its endpoint, and any variant in brackets; null without an endpoint
//   User                the claims of its user
//   Obstacle            why it cannot be sent again; null when it can
//   Values              its headers and parameters, and its body under an empty name
//   SendAsync           sends a copy; its first argument says whether the copy keeps the user of the original
//   ListRoutes          returns the routes of the application whose methods may write
//   ListMutationsAsync  returns the routes of all mutations of its GraphQL endpoint, or null; it is null for any other request
global using CapturedRequest = (
    string? Route,
    string Method,
    string Path,
    int Status,
    string User,
    string? Obstacle,
    System.Collections.Generic.List<(string Name, string Value)> Values,
    System.Func<bool, System.Threading.CancellationToken,
        System.Threading.Tasks.Task<(System.Net.Http.HttpResponseMessage Response, string User)>> SendAsync,
    System.Func<System.Collections.Generic.IEnumerable<string>> ListRoutes,
    System.Func<System.Threading.CancellationToken,
        System.Threading.Tasks.Task<System.Collections.Generic.List<string>?>>? ListMutationsAsync);
global using CopyResult = (System.Net.Http.HttpResponseMessage Response, string User);
