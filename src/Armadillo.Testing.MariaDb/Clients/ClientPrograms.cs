using System.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.MariaDb.Clients;

/// <summary>Runs the client programs of a server: those of this machine, or those in the server's container.</summary>
internal sealed class ClientPrograms(ServerContext context)
{
    /// <summary>MySQL's clients would let the user's <c>.mylogin.cnf</c> override the option file, and connect elsewhere.</summary>
    private const string Environment = "export MYSQL_TEST_LOGIN_FILE=/dev/null/none; ";

    /// <summary>Files carry input and output, because the streams of a command in a container are text.</summary>
    private const string Redirection =
        Environment + "cd \"$1\" || exit; PATH=\"$2$PATH\"; shift 2; exec \"$@\" <\"$0/input\" >\"$0/output\"";

    /// <summary>By default, <c>mysqldump</c> also writes state of the whole server, and statements that change it.</summary>
    private static readonly string[] _mySqlDumpOptions = ["--set-gtid-purged=OFF", "--no-tablespaces", "--column-statistics=0"];

    private readonly Instance _server = context.Instance;

    private bool IsInContainer => _server.Plan.Spec.Container is not null;

    /// <summary>What goes before PATH, so that the programs beside the server's executable in an image come first.</summary>
    private string PathPrefix =>
        IsInContainer && context.Executable?.LastIndexOf('/') is > 0 and { } end ? $"{context.Executable[..end]}:" : "";

    /// <summary>Runs the client or the dump tool.</summary>
    public async Task<ClientResult> RunAsync(ClientCommand command, CancellationToken cancellationToken)
    {
        // A container can only access the topology's directory. Several programs may run at the same time.
        var exchange = Directory.CreateDirectory(Path.Combine(_server.Directories.Root, $"exchange-{Guid.NewGuid():N}")).FullName;
        try
        {
            var output = Path.Combine(exchange, "output");
            using (var input = File.Create(Path.Combine(exchange, "input")))
            {
                command.WriteInput?.Invoke(input);
            }

            command.WriteFiles?.Invoke(exchange);
            await File.WriteAllBytesAsync(output, [], cancellationToken).ConfigureAwait(false);
            string[] arguments =
            [
                "-c", Redirection, exchange, PrepareWorkingDirectory(command, exchange), PathPrefix,
                IsInContainer ? command.Program : ProgramSearch.FindClient(context.Product, context.Executable, command.Program),
                $"--defaults-file={command.OptionsPath ?? context.AdministratorOptionsPath}",
                .. command.Program == Product.MySql.Dump ? _mySqlDumpOptions : [], .. command.Arguments,
            ];
            var (exitCode, errors) = await (IsInContainer
                ? _server.RunInContainerAsync(["/bin/sh", .. arguments], exchange, cancellationToken)
                : RunShellAsync(arguments, cancellationToken)).ConfigureAwait(false);
            if (command.Output is { } target)
            {
                using var written = File.OpenRead(output);
                await written.CopyToAsync(target, cancellationToken).ConfigureAwait(false);
                return new ClientResult(exitCode, [], errors.Trim());
            }

            return new ClientResult(exitCode, await File.ReadAllBytesAsync(output, cancellationToken).ConfigureAwait(false), errors.Trim());
        }
        finally
        {
            Directory.Delete(exchange, recursive: true);
        }
    }

    /// <summary>Runs a program that must succeed, and returns its output.</summary>
    public async Task<byte[]> RunOrThrowAsync(ClientCommand command, CancellationToken cancellationToken)
    {
        var result = await RunAsync(command, cancellationToken).ConfigureAwait(false);

        // Before the error, the client prints the whole statement, which may hold megabytes of rows.
        var error = result.Error[(result.Error.LastIndexOf("\nERROR ", StringComparison.Ordinal) + 1)..];
        return result.ExitCode == 0 ? result.Output : throw new IOException($"{command.Program} failed for {_server.Name}: {error}");
    }

    /// <summary>Loads the named time zones if the image has them, as its entry point would.</summary>
    public async Task LoadTimeZonesAsync(CancellationToken cancellationToken)
    {
        const string Script = Environment + "PATH=\"$3$PATH\"; [ -d /usr/share/zoneinfo ] && command -v \"$1\" >/dev/null || exit 0; "
            + "\"$1\" /usr/share/zoneinfo 2>/dev/null | sed 's/Local time zone must be set--see zic manual page/FCTY/' "
            + "| \"$2\" --defaults-file=\"$0\" mysql";
        string[] command =
            ["/bin/sh", "-c", Script, context.AdministratorOptionsPath, context.Product.TimeZoneLoader, context.Product.Client, PathPrefix];
        var (exitCode, output) = await _server.RunInContainerAsync(command, sharedDirectory: null, cancellationToken).ConfigureAwait(false);
        if (exitCode != 0)
        {
            throw new IOException($"The time zones could not be loaded: {output}");
        }
    }

    private static async Task<(int ExitCode, string Output)> RunShellAsync(string[] arguments, CancellationToken cancellationToken)
    {
        var result = await ProgramRun.RunAsync(new ProcessStartInfo("/bin/sh", arguments), cancellationToken).ConfigureAwait(false);
        return (result.ExitCode, result.Errors);
    }

    /// <summary>A container gets copies of the files, which stay where they are relative to each other.</summary>
    private string PrepareWorkingDirectory(ClientCommand command, string exchange)
    {
        if (command.WorkingDirectory is null || !IsInContainer)
        {
            return command.WorkingDirectory ?? exchange;
        }

        foreach (var file in command.Files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(GetCopyPath(file))!);
            File.Copy(file, GetCopyPath(file));
        }

        return _server.Plan.Allocation.GetServerPath(Directory.CreateDirectory(GetCopyPath(command.WorkingDirectory)).FullName);

        string GetCopyPath(string path) => Path.Combine(exchange, "files", Path.GetRelativePath(Path.GetPathRoot(path)!, path));
    }
}

/// <summary>One run of a client program.</summary>
internal sealed record ClientCommand(string Program, IReadOnlyList<string> Arguments)
{
    /// <summary>Writes its standard input. Default: nothing.</summary>
    public Action<Stream>? WriteInput { get; init; }

    /// <summary>Writes files into the default working directory, whose path it gets. Default: none.</summary>
    public Action<string>? WriteFiles { get; init; }

    /// <summary>Receives its standard output. Default: the result does.</summary>
    public Stream? Output { get; init; }

    /// <summary>The option file that says as whom it connects. Default: the administrator's.</summary>
    public string? OptionsPath { get; init; }

    /// <summary>Where relative paths in the input start. Default: an empty directory.</summary>
    public string? WorkingDirectory { get; init; }

    /// <summary>The full paths of the files that the input names.</summary>
    public IReadOnlyList<string> Files { get; init; } = [];
}

/// <summary>The exit code, standard output and standard error of a client program.</summary>
internal sealed record ClientResult(int ExitCode, byte[] Output, string Error);
