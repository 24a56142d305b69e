using System.CommandLine;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tool.Errors;

namespace Armadillo.Testing.Tool.Managing;

/// <summary>Commands of kits, such as <c>armadillo db</c>, about what a server of <c>armadillo up</c> contains.</summary>
internal static class ServerCommands
{
    /// <summary>Creates the commands, which send their words to the process that runs the server.</summary>
    public static Command Create(ServerCommandGroup group)
    {
        var result = new Command(group.Name, group.Description);
        foreach (var command in group.Commands)
        {
            result.Subcommands.Add(Create(group, command));
        }

        return result;
    }

    /// <summary>Carries a command out, in the process that runs the server.</summary>
    /// <param name="kit">The kit whose spec was started; <see langword="null"/> for servers without one.</param>
    /// <param name="services">The container of the running topology.</param>
    /// <param name="words">The names of group and command, then the arguments.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>What to print.</returns>
    public static Task<string> RunAsync(UpCommandAttribute? kit, IServiceProvider services, IReadOnlyList<string> words, CancellationToken cancellationToken) =>
        kit?.CommandGroups.FirstOrDefault(group => group.Name == words[0])?.Commands.FirstOrDefault(command => command.Name == words[1])
            is { } command
            ? command.RunAsync(services, [.. words.Skip(2)], cancellationToken)
            : throw new ToolException($"'{string.Join(' ', words.Take(2))}' is not a command for these servers.");

    private static Command Create(ServerCommandGroup group, ServerCommand command)
    {
        var topology = ManagementCommands.CreateTopologyOption();
        var arguments = command.Arguments.Select(argument => new Argument<string>(argument.Key) { Description = argument.Value }).ToList();
        var variables = command.Options.Where(option => !option.Name.StartsWith('-')).ToList();
        var description = string.Join(' ', [command.Description, .. variables.Select(option => $"${option.Name}: {option.Description}.")]);
        var result = new Command(command.Name, description) { topology };
        var options = command.Options.Select(option => variables.Contains(option) ? ReadVariable(option) : Add(result, option)).ToList();
        arguments.ForEach(result.Arguments.Add);
        result.SetAction(async (parseResult, cancellationToken) =>
        {
            // The server runs in another directory.
            var values = arguments.Select(argument => argument.Name == "file" ? Path.GetFullPath(parseResult.GetValue(argument)!) : parseResult.GetValue(argument)!);
            using var words = JsonContent.Create<string[]>(
                [group.Name, command.Name, .. values, .. options.Select(read => read(parseResult))]);
            Console.WriteLine(await RunningTopologies.SendAsync(RunningTopologies.Choose(parseResult.GetValue(topology)), HttpMethod.Post, "command", cancellationToken, words));
        });
        return result;
    }

    private static Func<ParseResult, string> ReadVariable(ServerCommandOption option) =>
        _ => Environment.GetEnvironmentVariable(option.Name) ?? "";

    /// <returns>Reads its value.</returns>
    private static Func<ParseResult, string> Add(Command command, ServerCommandOption option)
    {
        if (option.IsFlag)
        {
            var flag = new Option<bool>(option.Name) { Description = option.Description };
            command.Options.Add(flag);
            return parseResult => parseResult.GetValue(flag) ? "true" : "";
        }

        var text = new Option<string?>(option.Name) { Description = option.Description };
        command.Options.Add(text);
        return parseResult => parseResult.GetValue(text) ?? "";
    }
}
