using System.Globalization;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Redis.Protocol;
using Armadillo.Testing.Redis.Wire;

namespace Armadillo.Testing.Redis.Baselines;

/// <summary>Adds up the calls of the commands that may write.</summary>
internal static class WriteCounter
{
    public static async Task<long?> ReadAsync(Instance server, CancellationToken cancellationToken)
    {
        using var connection = await RedisConnection.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        var info = await ServerInfo.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
        return info.CalledCommands.Where(MayWrite)
            .Sum(command => long.Parse(info.GetCalls(command)!.Split('=')[1], CultureInfo.InvariantCulture));
    }

    /// <summary>The server counts the commands in a script or a transaction too, so these need not count as a whole.</summary>
    private static bool MayWrite(string command)
    {
        var name = command.Split('|')[0].ToUpperInvariant();
        if (CommandKinds.IsScript(name) || name is "EXEC" or "REPLCONF" || name.EndsWith("SUBSCRIBE", StringComparison.Ordinal))
        {
            return false;
        }

        // Before version 7, Redis does not name the subcommand.
        return command is "config" or "config|set" or "script" or "script|load" || CommandKinds.GetKind(name) == RequestKind.Write;
    }
}
