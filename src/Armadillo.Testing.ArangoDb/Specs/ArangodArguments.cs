using System.Globalization;
using Armadillo.Testing.ArangoDb.Authentication;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Programs;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Specs;

/// <summary>
/// Builds arangod's command line. Later options override earlier ones: defaults of all servers, defaults of the role, the spec's options, its
/// options for the role. What the version does not know is left out, unless the user asked for it.
/// </summary>
internal sealed class ArangodArguments(ArangoSpec spec, Arangod arangod, TopologySecrets secrets, AgencyTiming? agencyTiming, IReadOnlyList<(ArangoRole Role, int Count)> counts)
{
    private const string ReplicationVersionOption = "database.default-replication-version";

    /// <summary>The variables that override <c>LANG</c>.</summary>
    public static readonly string[] LocaleVariables = ["LC_ALL", "LC_MESSAGES", "LC_COLLATE"];

    private readonly ArangodQuestions _questions = new(arangod);
    private readonly Lazy<ArangodFiles> _files = new(() => spec.JavaScriptDirectory is { } directory
        ? ArangodFiles.Find(arangod) with { JavaScriptDirectory = arangod.Image is null ? Path.GetFullPath(directory) : directory }
        : ArangodFiles.Find(arangod));

    private bool HasFastFailover => spec is ClusterSpec { FastFailover: true };

    public IReadOnlyList<ProgramQuestion> GetQuestions(ArangoRole role, IReadOnlyList<ProgramAnswer> answers) =>
        _questions.GetNext(GetUserOptions(role), BuildQuestionEnvironment(), answers);

    public IEnumerable<string> Build(ArangoRole role, PlanContext context)
    {
        var build = _questions.ReadBuild(GetUserOptions(role), context.Answers);
        var options = build.Adapt(GetCommonOptions(context).With(GetRoleDefaults(role, context)), role.ToRoleName())
            .With(build.Require(GetRequestedOptions(build, context), role.ToRoleName()))
            .With(GetEmulatorOptions())
            .With(GetUserOptions(role));
        ThrowIfJavaScriptIsMissing(build, role, options);
        SkipIfFailurePointsAreMissing(build, options);
        return [.. arangod.LeadingArguments, .. options.ToArguments()];
    }

    public IEnumerable<KeyValuePair<string, string>> BuildEnvironment(ArangoRole role, PlanContext context) =>
    [
        new("ARANGODB_SERVER_DIR", context.Self.Directories.Root),
        .. GetIcuVariables(),
        .. GetLanguageVariables(),
        .. spec.Memory is { } memory
            ? [new("ARANGODB_OVERRIDE_DETECTED_TOTAL_MEMORY", GetMemoryShare(role, memory))]
            : Array.Empty<KeyValuePair<string, string>>(),
        .. GetInitialPassword(role, context),
        .. spec.Environment,
    ];

    /// <summary>
    /// Without it, root would have no password until the seed step has set the one of the spec. arangod reads the variable when it creates
    /// root: <c>InitDatabaseFeature::prepare</c>.
    /// </summary>
    private KeyValuePair<string, string>[] GetInitialPassword(ArangoRole role, PlanContext context) =>
        role is ArangoRole.SingleServer or ArangoRole.Coordinator && spec is { Authentication: true, ChangesRootPassword: true }
            ? [new(ArangoSpec.PasswordVariable, secrets.GetRandomPassword(context.Directory))]
            : [];

    /// <summary>Divides memory by role: in a cluster 8 % to all agents together, 69 % to database servers, 23 % to coordinators.</summary>
    /// <remarks>No default, because the variable also lowers <c>query.memory-limit</c>. Source: the manual of 3.12.</remarks>
    private string GetMemoryShare(ArangoRole role, long total)
    {
        var share = role switch
        {
            _ when counts.Count == 1 => 1.0,
            ArangoRole.Agent => 0.08,
            ArangoRole.DbServer => 0.69,
            _ => 0.23,
        };
        return ((long)Math.Round(total * share / counts.First(c => c.Role == role).Count)).ToString(CultureInfo.InvariantCulture);
    }

    private EnvironmentMap BuildQuestionEnvironment()
    {
        var environment = new EnvironmentMap(spec.Environment);
        foreach (var (name, value) in GetIcuVariables())
        {
            environment.TryAdd(name, value);
        }

        return environment;
    }

    private StartupOptions GetCommonOptions(PlanContext context)
    {
        var self = context.Self;
        return StartupOptions.None
            .With("configuration", "none")
            .With("server.endpoint", spec.UnixSockets ? [FormatEndpoint(self.Port, self.ListenAddress), $"unix://{ArangoHttpClientFactory.GetSocketPath(self.Directories)}"] : [FormatEndpoint(self.Port, self.ListenAddress)])
            .With("database.directory", self.Directories.Data)
            .With("temp.path", self.Directories.Temporary)
            .With("temp.intermediate-results-path", Path.Combine(self.Directories.Root, "temp-rocksdb-dir"))
            .With("log.output", "-")
            .With("log.color", "false")
            .With("server.authentication", spec.Authentication ? "true" : "false")
            .With("server.options-api", "admin");
    }

    /// <summary>What properties of the spec stand for. A build without one of these options cannot run the tests.</summary>
    private StartupOptions GetRequestedOptions(ArangodBuild build, PlanContext context)
    {
        var options = StartupOptions.None;
        if (spec.Authentication)
        {
            var (name, value) = secrets.GetStartupOption(context.Directory);
            options = options.With(name, value);
        }

        if (spec.TlsKeyFile is { } tls)
        {
            options = options.With("ssl.keyfile", Path.GetFullPath(tls));
        }

        if (spec.ReplicationVersion is { } version && !arangod.IsEmulator && (version != "1" || build.Knows(ReplicationVersionOption)))
        {
            if (version != "1" && !build.HasFeature("replication2-enabled"))
            {
                throw new TestSkippedException($"{build.Describe()} has no replicated logs, which ReplicationVersion = \"{version}\" asks for");
            }

            options = options.With(ReplicationVersionOption, version);
        }

        if (spec is ClusterSpec { ForceOneShard: true })
        {
            options = options.With("cluster.force-one-shard", "true");
        }

        var keyFile = spec.EncryptionAtRest ? secrets.GetEncryptionKeyPath(context.Directory) : spec.EncryptionKeyFile;
        return keyFile is { } key ? options.With("rocksdb.encryption-keyfile", Path.GetFullPath(key)) : options;
    }

    /// <summary>The emulator has failure points, and replicated logs in every version.</summary>
    private StartupOptions GetEmulatorOptions()
    {
        if (!arangod.IsEmulator)
        {
            return StartupOptions.None;
        }

        var options = StartupOptions.None.With("emulator.failure-tests", "true");
        return spec.ReplicationVersion is { } version
            ? options.With(ReplicationVersionOption, version).With("emulator.replicated-logs", version == "2" ? "true" : "false")
            : options;
    }

    private StartupOptions GetUserOptions(ArangoRole role) => spec.Options.With(spec.GetRoleOptions(role));

    /// <summary>
    /// A new server sorts texts by <c>LANG</c>, so an installed one gets the default of the official image instead of the developer's. The
    /// option <c>icu-language</c> would do the same, but ends the start on a template that was created without it. Source: "Default server
    /// language changed" in the incompatible changes of 3.12.
    /// </summary>
    private IEnumerable<KeyValuePair<string, string>> GetLanguageVariables()
    {
        if (arangod.Image is null && !spec.Environment.ContainsKey("LANG"))
        {
            yield return new("LANG", "C");
        }
    }

    private void SkipIfFailurePointsAreMissing(ArangodBuild build, StartupOptions options)
    {
        var hasFailurePoints = arangod.IsEmulator
            ? options["emulator.failure-tests"] is not [.., "false"]
            : build.Knows(ArangodQuestions.FailurePointOption);
        if (options[ArangodQuestions.FailurePointOption].Count > 0 && !hasFailurePoints)
        {
            throw new TestSkippedException(
                $"{build.Describe()} is a build without failure points, which the option {ArangodQuestions.FailurePointOption} needs");
        }
    }

    private IEnumerable<KeyValuePair<string, string>> GetIcuVariables()
    {
        if (_files.Value.IcuDirectory is { } directory)
        {
            yield return new("ICU_DATA", directory + Path.DirectorySeparatorChar);
        }

        if (_files.Value.LegacyIcuDirectory is { } legacyDirectory)
        {
            yield return new("ICU_DATA_LEGACY", legacyDirectory + Path.DirectorySeparatorChar);
        }
    }

    private StartupOptions GetRoleDefaults(ArangoRole role, PlanContext context) => role switch
    {
        ArangoRole.Agent => GetAgentOptions(context),
        ArangoRole.DbServer => GetClusterServerOptions("PRIMARY", context),
        ArangoRole.Coordinator => AddJavaScriptOptions(context, AddAdvertisedEndpoint(context, GetCoordinatorOptions(context)))
            .With("foxx.force-update-on-startup", "true")
            .With(GetReplicationFactors(context.GetInstancesByRole(ArangoRole.DbServer.ToRoleName()).Count())),
        _ => AddJavaScriptOptions(context, StartupOptions.None),
    };

    private StartupOptions GetAgentOptions(PlanContext context)
    {
        var timing = agencyTiming ?? new AgencyTiming();
        if (HasFastFailover)
        {
            timing = timing.ForFastFailover(arangod.IsEmulator);
        }

        if (!arangod.IsEmulator && spec is not ClusterSpec { FastFailover: true, FastElections: true })
        {
            timing = timing.ForRealAgents();
        }

        return StartupOptions.None
            .With("agency.activate", "true")
            .With("agency.size", counts.First(c => c.Role == ArangoRole.Agent).Count.ToString(CultureInfo.InvariantCulture))
            .With("agency.my-address", FormatEndpoint(context.Self.PeerPort, context.Self.Address))
            .With("agency.endpoint", [.. GetAgentEndpoints(context)])
            .With("agency.supervision", "true")
            .With("agency.supervision-frequency", FormatSeconds(timing.SupervisionFrequency))
            .With("agency.supervision-ok-threshold", FormatSeconds(timing.SupervisionOkThreshold))
            .With("agency.supervision-grace-period", FormatSeconds(timing.SupervisionGracePeriod))
            .With("agency.election-timeout-min", FormatSeconds(timing.ElectionTimeoutMin))
            .With("agency.election-timeout-max", FormatSeconds(timing.ElectionTimeoutMax))
            .With("agency.wait-for-sync", timing.WaitForSync ? "true" : "false")
            .With("log.level", "agency=info");
    }

    private StartupOptions GetCoordinatorOptions(PlanContext context) => GetClusterServerOptions("COORDINATOR", context);

    private StartupOptions GetClusterServerOptions(string role, PlanContext context)
    {
        var options = StartupOptions.None
            .With("cluster.my-role", role)
            .With("cluster.my-address", FormatEndpoint(context.Self.PeerPort, context.Self.Address))
            .With("cluster.agency-endpoint", [.. GetAgentEndpoints(context)]);
        if (HasFastFailover && arangod.IsEmulator)
        {
            options = options.With(
                "emulator.heartbeat-interval", AgencyTiming.EmulatedHeartbeatInterval.TotalMilliseconds.ToString(CultureInfo.InvariantCulture));
        }

        return options;
    }

    /// <summary>A coordinator never becomes ready when the system's collections need more copies than there are database servers.</summary>
    private static StartupOptions GetReplicationFactors(int dbServers) => dbServers == 1
        ? StartupOptions.None.With("cluster.system-replication-factor", "1")
        : StartupOptions.None;

    /// <summary>Clients that ask for the addresses of coordinators must not get those meant for other instances.</summary>
    private StartupOptions AddAdvertisedEndpoint(PlanContext context, StartupOptions options)
    {
        var self = context.Self;
        return self.ClientPort == self.PeerPort && self.AdvertisedAddress == self.Address
            ? options
            : options.With("cluster.my-advertised-endpoint", FormatEndpoint(self.ClientPort, self.AdvertisedAddress));
    }

    private StartupOptions AddJavaScriptOptions(PlanContext context, StartupOptions options) => _files.Value.AddTo(options)
        .With("javascript.app-path", Path.Combine(context.Self.Directories.Root, "apps"))
        .With("javascript.copy-installation", "false");

    /// <summary>Without its JavaScript such a server ends at once.</summary>
    private static void ThrowIfJavaScriptIsMissing(ArangodBuild build, ArangoRole role, StartupOptions options)
    {
        if (role is ArangoRole.Coordinator or ArangoRole.SingleServer && build.Knows(ArangodFiles.StartupDirectory) && options[ArangodFiles.StartupDirectory].Count == 0)
        {
            throw new SpecException(
                "ArangoDB", [$"{build.Describe()} needs its JavaScript, which is not beside the program. Set {nameof(ArangoSpec.JavaScriptDirectory)} to the directory 'js' of its installation or source."]);
        }
    }

    private IEnumerable<string> GetAgentEndpoints(PlanContext context) => context.GetInstancesByRole(ArangoRole.Agent.ToRoleName()).Select(agent => FormatEndpoint(agent.PeerPort, agent.Address));

    private string FormatEndpoint(int port, string address) => string.Create(
        CultureInfo.InvariantCulture, $"{(spec.TlsKeyFile is null ? "tcp" : "ssl")}://{(address.Contains(':', StringComparison.Ordinal) ? $"[{address}]" : address)}:{port}");

    private static string FormatSeconds(TimeSpan time) => time.TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture);
}
