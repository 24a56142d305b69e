using System.Diagnostics;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.RealServers.Tests;

/// <summary>PostgreSQL with a data directory created by an instance that runs to completion. Both drop root privileges.</summary>
internal static class Postgres
{
    private const string User = "postgres";

    public static TopologySpec Topology() => new()
    {
        Name = "postgres",
        Instances = [Initialization(), Server()],
    };

    public static InstanceSpec Initialization() => AsUser("initdb", context =>
        [Prerequisites.GetPath("initdb"), "--no-sync", "--auth=trust", $"--username={User}", "-D", GetDataDirectory(context)]) with
    {
        Role = "preparation",
        Ports = [],
        RunsToCompletion = true,
        Prepare = ChangeOwnerAsync,
    };

    public static InstanceSpec Server() => AsUser("postgres", context => Command(context)) with
    {
        Scheme = "postgres",
        Prepare = ChangeOwnerAsync,
        DependsOn = [Dependency.OnInstance("initdb", DependencyCondition.Completed)],
        Readiness = Condition.LogLine("database system is ready to accept connections").Then(Condition.Tcp()),

        // SIGTERM would wait until every client disconnects.
        Stop = new StopSpec { Signal = ProcessSignal.Interrupt },
    };

    /// <summary>The server with root privileges, with which it refuses to start.</summary>
    public static InstanceSpec ServerAsRoot() => Server() with
    {
        Program = Prerequisites.GetPath("postgres"),
        Arguments = context => Command(context)[1..],
        DependsOn = [],
    };

    public static async Task<(int Code, string Text)> RunClientAsync(Instance server, string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(Prerequisites.GetPath(program)) { RedirectStandardOutput = true, RedirectStandardError = true };
        foreach (var argument in (string[])["-h", "127.0.0.1", "-p", $"{server.Endpoint!.Port}", "-U", User, .. arguments])
        {
            start.ArgumentList.Add(argument);
        }

        using var process = Process.Start(start)!;
        var text = await process.StandardOutput.ReadToEndAsync() + await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, text.Trim());
    }

    private static string[] Command(PlanContext context) =>
    [
        Prerequisites.GetPath("postgres"), "-D", GetDataDirectory(context), "-p", $"{context.Self.Port}",
        "-c", "listen_addresses=127.0.0.1", "-c", $"unix_socket_directories={context.Self.Directories.Temporary}", "-c", "fsync=off",
    ];

    private static InstanceSpec AsUser(string name, Func<PlanContext, string[]> command) => new()
    {
        Name = name,
        Role = "database",
        Program = Environment.IsPrivilegedProcess ? "setpriv" : "env",
        Arguments = context => Environment.IsPrivilegedProcess
            ? [$"--reuid={User}", $"--regid={User}", "--clear-groups", "--", .. command(context)]
            : command(context),
    };

    /// <summary>Both instances use the data directory of the first.</summary>
    private static string GetDataDirectory(PlanContext context) => Path.Combine(context.Directory, "initdb", "data");

    private static async Task ChangeOwnerAsync(PlanContext context, CancellationToken cancellationToken)
    {
        if (!Environment.IsPrivilegedProcess || OperatingSystem.IsWindows())
        {
            return;
        }

        File.SetUnixFileMode(context.Directory, (UnixFileMode)0b111_001_001);
        using var chown = Process.Start("chown", ["-R", $"{User}:{User}", context.Self.Directories.Root]);
        await chown.WaitForExitAsync(cancellationToken);
    }
}
