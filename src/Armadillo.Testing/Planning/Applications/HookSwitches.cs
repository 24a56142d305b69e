using System.Text.Json.Nodes;

namespace Armadillo.Testing.Applications;

/// <summary>
/// The runtime configuration of an application that turns off what the startup hook needs. <c>PublishAot</c> and <c>PublishTrimmed</c> do
/// that in every build, although only the published one lacks the code.
/// </summary>
internal sealed class HookSwitches
{
    private const string FileName = "armadillo-startup-hook.runtimeconfig.json";

    private static readonly string[] _names =
        ["System.StartupHookProvider.IsSupported", "System.Diagnostics.Tracing.EventSource.IsSupported"];

    private readonly string _json;

    private HookSwitches(string json) => _json = json;

    /// <summary>Returns the configuration with the switches turned on; null if none is off.</summary>
    public static HookSwitches? FindTurnedOff(string assemblyPath)
    {
        var configuration = JsonNode.Parse(File.ReadAllText(Path.ChangeExtension(assemblyPath, ".runtimeconfig.json")))!;
        if (configuration["runtimeOptions"]?["configProperties"] is not JsonObject properties)
        {
            return null;
        }

        var turnedOff = Array.FindAll(_names, name => $"{properties[name]}" == "false");
        Array.ForEach(turnedOff, name => properties[name] = true);
        return turnedOff.Length > 0 ? new HookSwitches(configuration.ToJsonString()) : null;
    }

    /// <summary>Returns the first arguments of <c>dotnet</c>, with which it reads the file that <see cref="WriteAsync"/> writes.</summary>
    public static IEnumerable<string> GetArguments(string directory) => ["exec", "--runtimeconfig", Path.Combine(directory, FileName)];

    public Task WriteAsync(string directory, CancellationToken cancellationToken) =>
        File.WriteAllTextAsync(Path.Combine(directory, FileName), _json, cancellationToken);
}
