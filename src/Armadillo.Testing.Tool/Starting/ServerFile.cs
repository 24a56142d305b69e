using System.Text.Json;
using System.Text.Json.Serialization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tool.Errors;

namespace Armadillo.Testing.Tool.Starting;

/// <summary>A JSON file that describes servers.</summary>
internal static class ServerFile
{
    private static readonly JsonSerializerOptions _jsonOptions = new(JsonSerializerDefaults.Web) { ReadCommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };

    /// <summary>Reads a file with one server or a list of them.</summary>
    public static ITopologySpec Read(string path)
    {
        try
        {
            var text = TextFile.Read(path);
            using var document = JsonDocument.Parse(text, new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
            var servers = document.RootElement.ValueKind == JsonValueKind.Array ? JsonSerializer.Deserialize<List<ServerDefinition>>(text, _jsonOptions)! : [JsonSerializer.Deserialize<ServerDefinition>(text, _jsonOptions)!];
            return servers.Find(server => server is { Image: null, Port: not null }) is { Port: var port }
                ? throw new ToolException($"{path}: 'port' is the port in a container and needs 'image'. A program gets a free port with {{port}} in its arguments; port {port} cannot be fixed.")
                : new ServerFileSpec(Path.GetFileNameWithoutExtension(path), servers);
        }
        catch (InvalidDataException e)
        {
            throw new ToolException(e.Message);
        }
        catch (JsonException e)
        {
            throw new ToolException($"{path}, line {e.LineNumber + 1}: {e.Message}");
        }
    }

    private sealed record ServerDefinition
    {
        public string? Name { get; init; }

        public string? Program { get; init; }

        public string? Image { get; init; }

        public int? Port { get; init; }

        public IReadOnlyList<string> Arguments { get; init; } = [];

        public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

        public IReadOnlyDictionary<string, string> Files { get; init; } = new Dictionary<string, string>();

        public IReadOnlyList<string> LogFiles { get; init; } = [];

        public IReadOnlyList<string> DependsOn { get; init; } = [];

        public string? ReadyPath { get; init; }

        public string? ReadyLogLine { get; init; }

        public InstanceSpec ToInstanceSpec()
        {
            var spec = new ServerSpec
            {
                Program = Program ?? "",
                Container = Image is null ? null : Port is { } port ? new ContainerSpec(Image, port) : new ContainerSpec(Image),
                Arguments = Arguments,
                Environment = Environment,
                Files = Files,
                LogFiles = LogFiles,
                Readiness = ReadyPath is not null ? Condition.Http(ReadyPath) : ReadyLogLine is not null ? Condition.LogLine(ReadyLogLine) : null,
            };
            return (Name is null ? spec : spec with { Name = Name }).ToInstanceSpec() with { DependsOn = [.. DependsOn.Select(name => Dependency.OnInstance(name))] };
        }
    }

    private sealed record ServerFileSpec(string Name, IReadOnlyList<ServerDefinition> Servers) : ITopologySpec
    {
        public TopologySpec ToTopologySpec() => new() { Name = Name, Instances = [.. Servers.Select(server => server.ToInstanceSpec())] };
    }
}
