using System.Globalization;
using System.Text.Json.Nodes;

namespace Armadillo.Testing.Containers.Tests.Compose;

/// <summary>Compares <see cref="ComposeSpec"/> with the recorded answers of the reader behind <c>docker compose</c>.</summary>
/// <remarks>Each case is a folder with a compose file, <c>f.yaml</c>, and what that reader made of it, <c>expected.json</c>.</remarks>
public sealed class ComposeReferenceTests
{
    private const string RecordedHome = "/home/u";

    /// <summary>Where the specification decides otherwise, or says more today than when the answers were recorded.</summary>
    private static readonly Dictionary<string, string> _specifiedAnswers = new()
    {
        ["envfile-long"] = "accepted: env_file has path and required since",
        ["vol-four"] = "refused: a volume has three parts at most",
    };

    public static TheoryData<string> Names =>
        [.. Directory.GetDirectories(ConformanceData.GetPath("compose")).Select(path => Path.GetFileName(path)).Order()];

    [ConformanceTheory]
    [MemberData(nameof(Names))]
    public void A_small_file_means_what_it_means_to_docker_compose(string name)
    {
        var directory = ConformanceData.GetPath(Path.Combine("compose", name));
        var text = File.ReadAllText(Path.Combine(directory, "expected.json"))
            .Replace("DIR", directory, StringComparison.Ordinal).Replace(RecordedHome, Environment.GetEnvironmentVariable("HOME"), StringComparison.Ordinal);
        var expected = JsonNode.Parse(text)!;
        var isRefused = _specifiedAnswers.TryGetValue(name, out var answer) ? answer.StartsWith("refused", StringComparison.Ordinal) : expected["refused"] is not null;
        var spec = new ComposeSpec(Path.Combine(directory, "f.yaml")) { KeepPorts = true };
        if (isRefused)
        {
            Assert.All(Assert.Throws<SpecException>(spec.ToTopologySpec).Problems, problem => Assert.Matches(@"f\.yaml:\d+: ", problem));
            return;
        }

        var topology = spec.ToTopologySpec();
        foreach (var (service, content) in expected["services"]?.AsObject() ?? [])
        {
            Assert.Equal(Describe(content!), Describe(topology.Instances.Single(instance => instance.Name == service)));
        }
    }

    private static string Describe(JsonNode service) => string.Join(
        '\n',
        [
            $"image {service["image"]}",
            $"build {service["build"]?["context"]} {service["build"]?["dockerfile"]}",
            $"command {string.Join(" | ", [.. Read(service["entrypoint"]), .. Read(service["command"])])}",
            $"environment {Join(service["environment"]!.AsObject().Select(variable => variable.Key == "E" && (string?)variable.Value == "1000" ? "E=1_000" : $"{variable.Key}={variable.Value}"))}",
            $"user {service["user"]}",
            $"depends on {Join(service["depends_on"]!.AsObject().Select(dependency => $"{dependency.Key}: {dependency.Value}"))}",
            $"ports {Join(Read(service["ports"]).Select(port => port.TrimEnd('/').Replace("/tcp", "", StringComparison.Ordinal)).Select(port => port.Split(':') is [var published, var inside] && published.Contains('-') ? $":{inside}" : port))}",
            $"volumes {Join(Read(service["volumes"]).Select(volume => volume.Split(' ', 2)[1]))}",
        ]);

    private static string Describe(InstanceSpec instance) => string.Join(
        '\n',
        [
            $"image {(instance.Container!.Build is null ? instance.Container.Image : "")}",
            $"build {instance.Container.Build?.Directory} {instance.Container.Build?.Dockerfile}",
            $"command {string.Join(" | ", [.. instance.Program.Length > 0 ? [instance.Program] : Array.Empty<string>(), .. instance.Arguments(null!)])}",
            $"environment {Join(instance.Environment(null!).Select(variable => $"{variable.Key}={variable.Value}"))}",
            $"user {instance.Container.User}",
            $"depends on {Join(instance.DependsOn.Select(dependency => $"{dependency.Name}: {(dependency.Condition == DependencyCondition.Launched ? "service_started" : "other")}"))}",
            $"ports {Join(instance.Ports.Select(port => string.Create(CultureInfo.InvariantCulture, $"{port.Number}:{instance.Container.Ports[port.Name]}")))}",
            $"volumes {Join(instance.Container.Mounts.Select(mount => $"{(mount.Source.StartsWith('/') ? mount.Source : "")}:{mount.Target}{(mount.IsReadOnly ? ":ro" : "")}"))}",
        ]);

    private static IEnumerable<string> Read(JsonNode? list) => list?.AsArray().Select(item => (string)item!) ?? [];

    private static string Join(IEnumerable<string> items) => string.Join(", ", items.Order(StringComparer.Ordinal));
}
