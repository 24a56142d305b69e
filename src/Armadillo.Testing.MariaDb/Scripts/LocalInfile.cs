using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Scripts;

/// <summary>Allows <c>LOAD DATA LOCAL</c> for the time of one migration. MySQL refuses it by default, and so does it for tests.</summary>
internal static class LocalInfile
{
    public static async Task<ClientResult> RunAsync(ServerContext server, ClientCommand command, CancellationToken cancellationToken)
    {
        var clients = new ClientPrograms(server);
        if (server.IsExisting)
        {
            return await clients.RunAsync(command, cancellationToken).ConfigureAwait(false);
        }

        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        await session.ExecuteAsync("SET @before = @@local_infile, GLOBAL local_infile = 1", cancellationToken).ConfigureAwait(false);
        var result = await clients.RunAsync(command, cancellationToken).ConfigureAwait(false);
        await session.ExecuteAsync("SET GLOBAL local_infile = @before", cancellationToken).ConfigureAwait(false);
        return result;
    }
}
