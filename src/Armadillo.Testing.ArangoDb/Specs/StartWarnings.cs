using Armadillo.Testing.ArangoDb.FailurePoints;
using Armadillo.Testing.ArangoDb.Templates;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Specs;

/// <summary>Warns at the start about what a spec asks for and does not get.</summary>
internal static class StartWarnings
{
    private const string InitDirectory = "/docker-entrypoint-initdb.d";

    /// <summary>Returns the seed step that reports them; null when there can be none.</summary>
    public static SeedStep? CreateStep(ArangoSpec spec)
    {
        List<string> warnings = [.. ImageVariables.FindWarnings(spec), .. FindFailurePointWarnings(spec)];
        warnings.AddRange(IneffectiveSettings.FindWarnings(spec));
        if (spec.Template is { } template && !DataTemplate.HasServers(template))
        {
            warnings.Add(
                $"the Template '{template}' has no directory of a server, so the servers are empty. SaveAsTemplateAsync writes such "
                + $"directories. For JSON and AQL files, use {nameof(ArangoSpec.Migrations)}");
        }

        var mayHaveInitScripts = spec.Arangod!.Image is not null && spec.EntryPointRole != ArangoRole.Agent;
        if (warnings.Count == 0 && !mayHaveInitScripts && spec is { Http2: false, UnixSockets: false })
        {
            return null;
        }

        return new SeedStep("check of the spec", async (instances, token) =>
        {
            var server = instances.First(instance => instance.Role == spec.EntryPointRole.ToRoleName());
            var ofImage = mayHaveInitScripts ? await FindInitScriptWarningsAsync(server, token).ConfigureAwait(false) : [];
            foreach (var warning in warnings.Concat(ofImage).Concat(IneffectiveSettings.FindLinkWarnings(spec, (Instance)server)))
            {
                server.AddNote(new Note(warning) { IsWarning = true });
            }
        });
    }

    private static IEnumerable<string> FindFailurePointWarnings(ArangoSpec spec)
    {
        if (!spec.Arangod!.IsEmulator)
        {
            return [];
        }

        ArangoRole[] roles = spec is ClusterSpec ? [ArangoRole.Agent, ArangoRole.DbServer, ArangoRole.Coordinator] : [spec.EntryPointRole];
        var points =
            from role in roles
            from name in spec.GetStartupFailurePoints(role)
            group role by name;
        return points.Select(point => EmulatedFailurePoints.FindWarning(point.Key, [.. point])).OfType<string>();
    }

    /// <summary>The image's entry point would run these scripts. A derived image or a mount may have brought some.</summary>
    private static async Task<string[]> FindInitScriptWarningsAsync(IInstanceInfo server, CancellationToken cancellationToken)
    {
        try
        {
            var (exitCode, output) = await ((Instance)server).RunInContainerAsync(["ls", InitDirectory], null, cancellationToken)
                .ConfigureAwait(false);
            var names = output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            if (exitCode != 0 || names.Length == 0)
            {
                return [];
            }

            return
            [
                $"the files in {InitDirectory} have not run, because the image's entry point is bypassed: {string.Join(", ", names)}. "
                + $"Create their data with {nameof(ArangoSpec.Migrations)}, which also load dumps",
            ];
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // An image without ls has no shell that could run scripts.
            return [];
        }
    }
}
