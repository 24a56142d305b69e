using System.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Protocol;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>Runs MongoDB's tools against a member: those of this machine, or those in the member's container.</summary>
/// <param name="member">The primary.</param>
/// <param name="executable">The server's executable as the spec gives it. Tools are looked for beside it first.</param>
internal sealed class ServerTools(Instance member, string? executable) : IDisposable
{
    private const string NoTelemetry = "MONGOSH_FORCE_DISABLE_TELEMETRY_FOR_TESTING";
    private const string ContainerCommand = $"""cd "$0" || exit; export {NoTelemetry}=1 HOME="$1" PATH="$2$PATH"; shift 2; exec "$@" """;
    private const int CommandNotFound = 127;
    private const int MaxOutputLines = 40;

    /// <summary>A container can access only the directory of its topology.</summary>
    private readonly string _exchange = Path.Combine(member.Directories.Root, "migration-files");

    private readonly Dictionary<string, string> _copiedDirectories = [];

    /// <summary>Where the tool starts, so that a script finds the files beside it.</summary>
    private string _workingDirectory = "";

    public string Host => member.Plan.Allocation.Address;

    public int Port => member.Plan.Allocation.Port;

    /// <summary>That of the owner; null without authentication.</summary>
    public string? Password => member.Plan.DirectAccess.GetValueOrDefault("password");

    /// <summary>The connection string of the owner. It names no database, because <c>mongorestore</c> would skip all others.</summary>
    public string Url => MongoUrl.Format([$"{Host}:{Port}"], database: "", MongoUrl.GetOwnerLogin(Password));

    private string? Image => member.Plan.Spec.Container?.Image;

    /// <summary>Writes a file that only the tool can read, and returns its path.</summary>
    public async Task<string> WriteSecretAsync(string name, string text, CancellationToken cancellationToken)
    {
        var path = Path.Combine(_exchange, name);
        await SecretFile.WriteAsync(path, text, cancellationToken).ConfigureAwait(false);
        return path;
    }

    /// <summary>Returns the path at which the next tool finds a file. A container gets a copy.</summary>
    /// <param name="path">The file.</param>
    /// <param name="withSiblings">Whether it also needs the rest of its directory, unless that is the output of the build.</param>
    public string Share(string path, bool withSiblings)
    {
        var directory = _workingDirectory = Path.GetDirectoryName(path)!;
        if (Image is null)
        {
            return path;
        }

        _copiedDirectories.TryAdd(directory, Path.Combine(_exchange, $"{_copiedDirectories.Count}"));
        _workingDirectory = _copiedDirectories[directory];
        var isOutput = directory == Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory);
        foreach (var file in withSiblings && !isOutput ? Directory.GetFiles(directory, "*", SearchOption.AllDirectories) : [path])
        {
            var copy = new FileInfo(Path.Combine(_workingDirectory, Path.GetRelativePath(directory, file)));
            if (!copy.Exists)
            {
                copy.Directory!.Create();
                File.Copy(file, copy.FullName);
            }
        }

        return Path.Combine(_workingDirectory, Path.GetFileName(path));
    }

    /// <exception cref="MigrationException">The tool is missing, or has failed.</exception>
    public async Task RunAsync(string tool, IReadOnlyList<string> arguments, MigrationFile file, CancellationToken cancellationToken)
    {
        var (exitCode, output) = Image is null
            ? await RunLocallyAsync(FindLocally(tool, file), arguments, cancellationToken).ConfigureAwait(false)
            : await RunInContainerAsync(tool, arguments, cancellationToken).ConfigureAwait(false);
        if (exitCode == CommandNotFound && Image is not null)
        {
            throw new MigrationException($"{file.Name} needs {tool}, which the image {Image} does not have. The official images have it.");
        }

        if (exitCode != 0)
        {
            var lines = output.Trim().Split('\n').TakeLast(MaxOutputLines);
            throw new MigrationException($"{tool} failed on {file.Name} with exit code {exitCode}:\n{string.Join('\n', lines)}");
        }
    }

    /// <summary>The directory of a failed start is kept, and must not hold the user's password.</summary>
    public void Dispose()
    {
        if (Directory.Exists(_exchange))
        {
            Directory.Delete(_exchange, recursive: true);
        }
    }

    private string FindLocally(string tool, MigrationFile file) =>
        InstalledProgram.TryFindBeside(executable, tool) ?? InstalledProgram.TryFind(tool) ?? throw new MigrationException(
            $"{file.Name} needs {tool}, which is not installed. Put it on PATH or beside the server's Executable, "
            + "or set MongoDb:Image to run the server from an official image, which has it.");

    private async Task<(int ExitCode, string Output)> RunLocallyAsync(
        string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = _workingDirectory };
        start.Environment[NoTelemetry] = "1";
        var result = await ProgramRun.RunAsync(start, cancellationToken).ConfigureAwait(false);
        return (result.ExitCode, result.Output + result.Errors);
    }

    private Task<(int ExitCode, string Output)> RunInContainerAsync(
        string tool, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        var pathPrefix = executable?.LastIndexOf('/') is > 0 and { } end ? $"{executable[..end]}:" : "";
        string[] command = ["/bin/sh", "-c", ContainerCommand, _workingDirectory, _exchange, pathPrefix, tool, .. arguments];
        return member.RunInContainerAsync(command, _exchange, cancellationToken);
    }
}
