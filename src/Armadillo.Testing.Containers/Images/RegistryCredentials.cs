using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Processes;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Images;

/// <summary>Finds the credentials that <c>docker login</c> has stored, in its file or in a credential helper, and those in the variable DOCKER_AUTH_CONFIG.</summary>
internal static class RegistryCredentials
{
    private static readonly TimeSpan HelperTimeout = TimeSpan.FromSeconds(20);

    /// <returns>Empty credentials when there are none.</returns>
    internal static async Task<AuthConfig> FindAsync(string registry, Action<string> report, CancellationToken cancellationToken)
    {
        const string Variable = "DOCKER_AUTH_CONFIG";
        var directory = Environment.GetEnvironmentVariable("DOCKER_CONFIG") is { Length: > 0 } configuredDirectory
            ? configuredDirectory
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".docker");
        var file = Path.Combine(directory, "config.json");
        return await FindInAsync($"the variable {Variable}", () => Environment.GetEnvironmentVariable(Variable)).ConfigureAwait(false)
            ?? await FindInAsync(file, () => File.Exists(file) ? File.ReadAllText(file) : null).ConfigureAwait(false)
            ?? new AuthConfig();

        async Task<AuthConfig?> FindInAsync(string source, Func<string?> read)
        {
            try
            {
                return read() is { Length: > 0 } text && JsonNode.Parse(text) is { } configuration
                    ? await FindAsync(configuration, registry, cancellationToken).ConfigureAwait(false)
                    : null;
            }
            catch (Exception e) when (e is System.Text.Json.JsonException or IOException or UnauthorizedAccessException or FormatException
                or Win32Exception or TimeoutException or InvalidOperationException)
            {
                // The image may be public; if it is not, the registry's error follows this line.
                report($"the credentials for {registry} in {source} cannot be used: {e.Message}");
                return null;
            }
        }
    }

    private static async Task<AuthConfig?> FindAsync(JsonNode configuration, string registry, CancellationToken cancellationToken)
    {
        if (((string?)configuration["credHelpers"]?[registry] ?? (string?)configuration["credsStore"]) is { Length: > 0 } helper
            && await AskHelperAsync($"docker-credential-{helper}", registry, cancellationToken).ConfigureAwait(false) is { } helperCredentials)
        {
            return helperCredentials;
        }

        if ((configuration["auths"]?[registry] ?? configuration["auths"]?["https://" + registry]) is not { } entry)
        {
            return null;
        }

        if ((string?)entry["identitytoken"] is { Length: > 0 } token)
        {
            return new AuthConfig { ServerAddress = registry, IdentityToken = token };
        }

        var pair = Encoding.UTF8.GetString(Convert.FromBase64String((string?)entry["auth"] ?? "")).Split(':', 2);
        return pair is [var user, var password] ? new AuthConfig { ServerAddress = registry, Username = user, Password = password } : null;
    }

    private static async Task<AuthConfig?> AskHelperAsync(string program, string registry, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(HelperTimeout, TimeProvider.System);
        var result = await Callback.RunAsync(program, AskAsync, deadline, cancellationToken).ConfigureAwait(false);
        if (result.ExitCode != 0 || JsonNode.Parse(result.Output) is not { } credentials)
        {
            // The helper has no credentials for this registry.
            return null;
        }

        var (user, secret) = ((string?)credentials["Username"], (string?)credentials["Secret"]);
        return user == "<token>"
            ? new AuthConfig { ServerAddress = registry, IdentityToken = secret! }
            : new AuthConfig { ServerAddress = registry, Username = user!, Password = secret! };

        Task<ProgramResult> AskAsync(CancellationToken token) =>
            ProgramRun.RunAsync(new ProcessStartInfo(program, ["get"]), token, registry);
    }
}
