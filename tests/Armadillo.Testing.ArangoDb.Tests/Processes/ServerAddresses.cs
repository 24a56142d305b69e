namespace Armadillo.Testing.ArangoDb.Tests.Processes;

internal static class ServerAddresses
{
    /// <summary>Returns the address with which another topology uses the server as an existing deployment.</summary>
    public static Uri GetAddressWithLogin(this ArangoServer server) =>
        new UriBuilder(server.Endpoint) { UserName = server.User, Password = server.Password }.Uri;
}
