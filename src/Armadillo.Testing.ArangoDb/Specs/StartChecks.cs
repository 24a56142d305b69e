using Armadillo.Testing.ArangoDb.FailurePoints;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Specs;

/// <summary>Keeps tests from running on servers that lack what their spec asks for.</summary>
internal static class StartChecks
{
    private const string InitDirectory = "/docker-entrypoint-initdb.d";

    /// <summary>Checks what is known before the start.</summary>
    /// <exception cref="TestSkippedException">A setting needs another kind of server.</exception>
    /// <exception cref="SpecException">A variable or a failure point would do nothing.</exception>
    public static void ThrowIfIneffective(ArangoSpec spec)
    {
        SkipFor(IneffectiveSettings.Find(spec));
        List<string> problems =
        [
            .. ImageVariables.FindProblems(spec),
            .. ListEmulatedPoints(spec).Select(point => EmulatedFailurePoints.FindProblem(point.Key, [.. point])).OfType<string>(),
        ];
        if (problems.Count > 0)
        {
            throw spec.CreateException(problems);
        }
    }

    /// <summary>Returns the seed step that checks the rest; null when there is nothing to check.</summary>
    public static SeedStep? CreateStep(ArangoSpec spec)
    {
        var warnings = ListEmulatedPoints(spec).Select(point => EmulatedFailurePoints.FindWarning(point.Key)).OfType<string>().ToList();
        var mayHaveInitScripts = spec.Arangod!.Image is not null && spec.EntryPointRole != ArangoRole.Agent;
        if (warnings.Count == 0 && !mayHaveInitScripts && spec is { Http2: false, UnixSockets: false })
        {
            return null;
        }

        return new SeedStep("check of the spec", async (instances, token) =>
        {
            var server = (Instance)instances.First(instance => instance.Role == spec.EntryPointRole.ToRoleName());
            SkipFor(IneffectiveSettings.FindAtLink(spec, server));
            if (mayHaveInitScripts && await ListInitScriptsAsync(server, token).ConfigureAwait(false) is [_, ..] scripts)
            {
                throw new InvalidOperationException(
                    $"The files in {InitDirectory} would not run, because the image's entry point is bypassed: "
                    + $"{string.Join(", ", scripts)}. Use an image without them, and create their data with "
                    + "Migrations = [ArangoMigration.FromDirectory(…)], which also loads dumps, or with ArangoMigration.FromCode.");
            }

            warnings.ForEach(warning => server.AddNote(new Note(warning) { IsWarning = true }));
        });
    }

    private static void SkipFor(IEnumerable<string> reasons)
    {
        if (string.Join(" ", reasons) is { Length: > 0 } text)
        {
            throw new TestSkippedException(text);
        }
    }

    /// <summary>Returns the failure points in the startup options of an emulator, each with the roles that get it.</summary>
    private static IEnumerable<IGrouping<string, ArangoRole>> ListEmulatedPoints(ArangoSpec spec)
    {
        ArangoRole[] roles = spec is ClusterSpec ? [ArangoRole.Agent, ArangoRole.DbServer, ArangoRole.Coordinator] : [spec.EntryPointRole];
        return
            from role in roles
            where spec.Arangod!.IsEmulator
            from name in spec.GetStartupFailurePoints(role)
            group role by name;
    }

    /// <summary>The image's entry point would run these scripts. A derived image or a mount may have brought some.</summary>
    private static async Task<string[]> ListInitScriptsAsync(Instance server, CancellationToken cancellationToken)
    {
        try
        {
            var (exitCode, output) = await server.RunInContainerAsync(["ls", InitDirectory], null, cancellationToken).ConfigureAwait(false);
            return exitCode == 0 ? output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) : [];
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // An image without ls has no shell that could run scripts.
            return [];
        }
    }
}
