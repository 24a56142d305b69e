using System.Text.Json;
using System.Text.Json.Serialization;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Postgres.Commands;

/// <summary>The JSON file that describes an application to <c>armadillo app create</c>. It is in the application's folder.</summary>
internal sealed record ApplicationFile
{
    private const int MaxLength = 1024 * 1024;

    private static readonly JsonSerializerOptions _options = new(JsonSerializerDefaults.Web)
    {
        ReadCommentHandling = JsonCommentHandling.Skip,
        AllowTrailingCommas = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
    };

    public required IReadOnlyList<string> Start { get; init; }

    public IReadOnlyList<IReadOnlyList<string>> Build { get; init; } = [];

    public IReadOnlyList<string>? Migrate { get; init; }

    public IReadOnlyList<string>? CreateAccount { get; init; }

    public string WorkingDirectory { get; init; } = "";

    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    public IReadOnlyList<string> Keep { get; init; } = [];

    public string? ReadyPath { get; init; }

    public int? BasePort { get; init; }

    /// <summary>Limit for each command, which may install packages.</summary>
    public int TimeoutSeconds { get; init; } = 600;

    /// <exception cref="FormatException">The file is no such description.</exception>
    public static ApplicationFile Read(string path)
    {
        ApplicationFile? file;
        try
        {
            file = new FileInfo(path).Length <= MaxLength
                ? JsonSerializer.Deserialize<ApplicationFile>(TextFile.Read(path), _options)
                : throw new FormatException($"{path} is larger than 1 MB, so it is no description of an application.");
        }
        catch (InvalidDataException e)
        {
            throw new FormatException(e.Message, e);
        }
        catch (JsonException e)
        {
            throw new FormatException($"{path}, line {e.LineNumber + 1}: {e.Message}", e);
        }

        return file is null || file.FindProblem() is not null
            ? throw new FormatException($"{path}: {file?.FindProblem() ?? "it must contain an object."}")
            : file;
    }

    public ApplicationSpec ToSpec(string name, string directory, int? port) => new(name, Start[0], [.. Start.Skip(1)])
    {
        SourceDirectory = directory,
        WorkingDirectory = WorkingDirectory,
        BuildCommands = Build,
        MigrationCommand = Migrate,
        Environment = Environment,
        KeptPaths = Keep,
        Port = port,
        BasePort = port is null ? BasePort : null,
        Readiness = ReadyPath is null ? Condition.Tcp() : Condition.Http(ReadyPath),
        StartTimeout = TimeSpan.FromSeconds(TimeoutSeconds),
    };

    /// <summary>A rebuild replaces what the kept paths name, so they must not lead out of the copy.</summary>
    private static bool IsBelowFolder(string? path) =>
        path is not null && !Path.IsPathRooted(path) && !path.Split('/', '\\').Contains("..");

    private string? FindProblem()
    {
        IEnumerable<IReadOnlyList<string>?> commands = [Start, .. Build, Migrate ?? Start, CreateAccount ?? Start];
        return commands.Any(command => command is null or [] || command.Contains(null))
                ? "a command is a list of a program and its arguments."
            : !Keep.Append(WorkingDirectory).All(IsBelowFolder) ? "'keep' and 'workingDirectory' must name paths below its folder."
            : Environment.Values.Contains(null) ? "the values of 'environment' must be strings."
            : TimeoutSeconds <= 0 ? "'timeoutSeconds' must be positive."
            : null;
    }
}
