using System.Net.Sockets;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Wire;

/// <summary>The flags of a server's commands, by which it decides what it refuses. See https://redis.io/commands/command/.</summary>
internal sealed class CommandTable
{
    private const int FlagsPosition = 2;
    private const int SubcommandsPosition = 9;

    private volatile Dictionary<string, CommandTraits> _commands = [];

    /// <summary>The commands that the server has listed, and its subcommands as <c>XGROUP|CREATE</c>.</summary>
    public IEnumerable<CommandTraits> Listed => _commands.Values;

    /// <summary>Asks the server, unless it has responded before.</summary>
    public async Task LoadAsync(RedisAddress server, CancellationToken cancellationToken)
    {
        if (_commands.Count > 0)
        {
            return;
        }

        try
        {
            using var connection = await RedisConnection.OpenAsync(server, cancellationToken).ConfigureAwait(false);
            var reply = await connection.ExecuteAsync(new Command("COMMAND"), cancellationToken).ConfigureAwait(false);
            _commands = Read(reply).DistinctBy(command => command.Name).ToDictionary(command => command.Name);
        }
        catch (Exception e) when (e is IOException or SocketException or InvalidOperationException)
        {
            // The server is down, or does not allow the command. What sweeps know about commands has to do.
        }
    }

    /// <param name="command">The name, in upper case.</param>
    /// <param name="argument">The first argument, which may be a subcommand.</param>
    public CommandTraits Find(string command, string? argument = null)
    {
        var listed = _commands.GetValueOrDefault($"{command}|{argument?.ToUpperInvariant()}") ?? _commands.GetValueOrDefault(command);
        if (listed is not null && !CommandKinds.IsScript(command))
        {
            return listed;
        }

        var runsWhileLoading = command is "PUBLISH" or "SPUBLISH" or "PUBSUB" or "WATCH";
        return new CommandTraits(command, CommandKinds.ChangesData(command), CommandKinds.NeedsMemory(command), runsWhileLoading);
    }

    private static IEnumerable<CommandTraits> Read(Reply? list)
    {
        foreach (var fields in (list?.Items ?? []).Select(entry => entry.Items ?? []).Where(fields => fields.Count > FlagsPosition))
        {
            var flags = fields[FlagsPosition].Text?.Split('\n') ?? [];
            var name = fields[0].Text!.ToUpperInvariant();
            List<CommandTraits> subcommands = [.. Read(fields.ElementAtOrDefault(SubcommandsPosition))];

            // A command with subcommands has no flags of its own.
            var own = new CommandTraits(name, flags.Contains("write"), flags.Contains("denyoom"), flags.Contains("loading"));
            foreach (var command in subcommands.DefaultIfEmpty(own))
            {
                yield return command;
            }
        }
    }
}

/// <summary>The flags <c>write</c>, <c>denyoom</c> and <c>loading</c> of a command.</summary>
internal sealed record CommandTraits(string Name, bool Writes, bool NeedsMemory, bool RunsWhileLoading);
