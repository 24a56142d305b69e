using System.CommandLine;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tool.Managing;
using Armadillo.Testing.Tool.Starting;

namespace Armadillo.Testing.Tool;

/// <summary>All commands of <c>armadillo</c>.</summary>
internal static class ToolCommands
{
    public static RootCommand Create()
    {
        var kits = InstalledKits.Find();
        var command = CreateCommon(kits);
        foreach (var group in kits.SelectMany(kit => kit.CommandGroups))
        {
            command.Subcommands.Add(ServerCommands.Create(group));
        }

        return command;
    }

    private static RootCommand CreateCommon(IReadOnlyList<UpCommandAttribute> kits) => new("Runs the servers of Armadillo.Testing without a test, and shows what happened in failed tests.")
    {
        UpCommand.Create(kits),
        ManagementCommands.CreatePs(),
        ManagementCommands.CreateHealth(),
        ManagementCommands.CreateLogs(),
        ManagementCommands.CreateAction("start", "Started", "Starts a stopped server with the same port and data."),
        ManagementCommands.CreateAction("restart", "Restarted", "Stops a server gracefully and starts it again."),
        ManagementCommands.CreateAction("suspend", "Suspended", "Suspends a server: it keeps its connections, but does not answer."),
        ManagementCommands.CreateAction("resume", "Resumed", "Resumes a suspended server."),
        ManagementCommands.CreateAction("kill", "Killed", "Kills a server with SIGKILL."),
        ManagementCommands.CreateStop(),
        ManagementCommands.CreateRemove(),
        ManagementCommands.CreateAttach(),
        ManagementCommands.CreateContinue(),
        OpenCommand.Create(),
    };
}
