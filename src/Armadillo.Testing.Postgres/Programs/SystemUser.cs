using System.Globalization;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Postgres.Programs;

/// <summary>The unprivileged user that servers run as when the test host runs as root, because they refuse to run as root.</summary>
internal sealed record SystemUser(string Name, int Id, int GroupId)
{
    private static readonly string[] _candidates = ["postgres", "nobody"];

    /// <summary><see langword="null"/> when servers can run as the user of the test host.</summary>
    /// <exception cref="SpecException">There is no user to run them as.</exception>
    public static SystemUser? Find()
    {
        if (OperatingSystem.IsWindows() || !Environment.IsPrivilegedProcess)
        {
            return null;
        }

        if (OperatingSystem.IsMacOS())
        {
            // It has no program that changes the user and then becomes the server.
            throw new SpecException("Postgres", ["PostgreSQL refuses to run as root. Run the tests as another user."]);
        }

        var users = ReadUsers();
        return _candidates.Select(name => users.Find(user => user.Name == name)).OfType<SystemUser>().FirstOrDefault()
            ?? throw new SpecException("Postgres", ["PostgreSQL refuses to run as root, and there is neither a user 'postgres' nor 'nobody'. Run the tests as another user."]);
    }

    /// <summary>Returns the command that runs a program as a user; unchanged when the user is <see langword="null"/>.</summary>
    public static (string Program, IReadOnlyList<string> Arguments) Wrap(SystemUser? user, string program, IReadOnlyList<string> arguments) =>
        Wrap(user, program, arguments, HasSetpriv);

    /// <summary>
    /// Returns the program and leading arguments that run a server as a user. The kernel forgets at the change of the user that the server must die with the
    /// process that started it, so that is set again.
    /// </summary>
    public static (string Program, IReadOnlyList<string> Arguments) WrapServer(SystemUser? user, string program) =>
        Wrap(user, program, []) is var (wrapper, arguments) && (user is null || !HasSetpriv) ? (wrapper, arguments) : (wrapper, ["--pdeathsig=KILL", .. arguments]);

    /// <inheritdoc cref="Wrap(SystemUser?, string, IReadOnlyList{string})"/>
    /// <param name="user">The user.</param>
    /// <param name="program">The program.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="hasSetpriv">Whether setpriv can change the user. That of BusyBox, as on Alpine, cannot; its su becomes the program, as setpriv does.</param>
    internal static (string Program, IReadOnlyList<string> Arguments) Wrap(SystemUser? user, string program, IReadOnlyList<string> arguments, bool hasSetpriv) => user is null
        ? (program, arguments)
        : hasSetpriv ? ("setpriv", [FormatOption("reuid", user.Id), FormatOption("regid", user.GroupId), "--clear-groups", "--", program, .. arguments])
        : ("su", ["-p", "-s", "/bin/sh", user.Name, "-c", "exec \"$0\" \"$@\"", "--", program, .. arguments]);

    private static bool HasSetpriv => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Select(directory => Path.Combine(directory, "setpriv")).FirstOrDefault(File.Exists) is { } path
        && File.ResolveLinkTarget(path, returnFinalTarget: true)?.Name.Contains("busybox", StringComparison.Ordinal) != true;

    /// <summary>
    /// Runs a program that needs a user with a name although this one has none, as in containers that run with any user id. In a user namespace of its own, the
    /// program sees the id of another user; its files belong to this one.
    /// </summary>
    /// <exception cref="SpecException">The system does not allow that.</exception>
    public static async Task<(int ExitCode, string Output)> RunWithNameAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        var user = ReadUsers().First(user => user.Id != 0);
        string[] options = ["--user", FormatOption("map-user", user.Id), FormatOption("map-group", user.GroupId), program];
        var (exitCode, output) = await CommandRunner.RunAsync("unshare", [.. options, .. arguments], cancellationToken).ConfigureAwait(false);
        return !output.StartsWith("unshare: ", StringComparison.Ordinal) ? (exitCode, output)
            : throw new SpecException("Postgres", ["initdb needs a user with a name, and the user id of the tests has no entry in /etc/passwd. Before the tests, run: "
                + "echo \"tester:x:$(id -u):$(id -g)::/tmp:/bin/sh\" >> /etc/passwd    Or run them as another user."]);
    }

    /// <summary>Returns the user as containers expect it.</summary>
    public string ToContainerUser() => string.Create(CultureInfo.InvariantCulture, $"{Id}:{GroupId}");

    /// <summary>Gives the user the directory of an instance, and lets its group pass through that of the topology.</summary>
    public static async Task GrantAccessAsync(SystemUser? user, PlanContext context, CancellationToken cancellationToken)
    {
        if (user is null || OperatingSystem.IsWindows())
        {
            return;
        }

        if (File.GetUnixFileMode(context.Directory) is var mode && !mode.HasFlag(UnixFileMode.GroupExecute))
        {
            var group = string.Create(CultureInfo.InvariantCulture, $":{user.GroupId}");
            await user.ChangeOwnerAsync([group], context.Directory, cancellationToken).ConfigureAwait(false);
            File.SetUnixFileMode(context.Directory, mode | UnixFileMode.GroupExecute);
        }

        await user.TakeOwnershipAsync(context.Self.Directories.Root, cancellationToken).ConfigureAwait(false);
        ThrowIfOutOfReach(user, context.Directory);
    }

    /// <summary>Makes the user the owner of a file, or of a directory with its contents.</summary>
    public Task TakeOwnershipAsync(string path, CancellationToken cancellationToken) =>
        ChangeOwnerAsync(["-R", ToContainerUser()], path, cancellationToken);

    private async Task ChangeOwnerAsync(string[] arguments, string path, CancellationToken cancellationToken)
    {
        var (exitCode, output) = await CommandRunner.RunAsync("chown", [.. arguments, path], cancellationToken).ConfigureAwait(false);
        if (exitCode != 0)
        {
            throw new IOException($"'{path}' could not be given to user {Name}: {output}");
        }
    }

    private static List<SystemUser> ReadUsers() =>
    [
        .. File.ReadLines("/etc/passwd").Select(line => line.Split(':')).Where(fields => fields.Length > 3)
            .Select(fields => new SystemUser(fields[0], int.Parse(fields[2], CultureInfo.InvariantCulture), int.Parse(fields[3], CultureInfo.InvariantCulture))),
    ];

    private static void ThrowIfOutOfReach(SystemUser user, string directory)
    {
        for (var parent = Path.GetDirectoryName(directory); parent is not null && !OperatingSystem.IsWindows(); parent = Path.GetDirectoryName(parent))
        {
            if (!File.GetUnixFileMode(parent).HasFlag(UnixFileMode.OtherExecute))
            {
                throw new SpecException("Postgres", [$"User {user.Name}, whom PostgreSQL runs as because the tests run as root, cannot reach '{directory}': "
                    + $"'{parent}' is closed to others. Set the option {nameof(ArmadilloOptions.RootDirectory)} to another directory, or run the tests as another user."]);
            }
        }
    }

    private static string FormatOption(string name, int id) => string.Create(CultureInfo.InvariantCulture, $"--{name}={id}");
}
