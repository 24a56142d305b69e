using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Redis.Existing;
using Armadillo.Testing.Redis.Protocol;
using Armadillo.Testing.Redis.Replication;
using Armadillo.Testing.Redis.Wire;

namespace Armadillo.Testing.Redis.Specs;

/// <summary>Builds the instance of a spec.</summary>
internal static partial class RedisInstanceBuilder
{
    private const string PrimaryPassword = "--masterauth";
    private const string SettingsFile = "settings.conf";
    private const string SecretsFile = "password.conf";

    /// <summary>Without a delay of 0, a primary waits 5 s for more replicas before it sends its data to the first.</summary>
    private static readonly string[] _defaults = ["--port", "{port}", "--repl-diskless-sync-delay", "0"];

    /// <summary>
    /// DEBUG DIGEST verifies the reset; older versions always allow it. A replica would refuse to stop while it writes the data that it
    /// has just received.
    /// </summary>
    private static readonly string[] _version7Defaults = ["--enable-debug-command", "yes", "--shutdown-on-sigterm", "force"];

    /// <summary>The port is open earlier, while the data is read after a restart.</summary>
    private static readonly Condition _hasLoaded = Condition.When("it has loaded its data", static async (context, token) =>
    {
        using var connection = await RedisConnection.OpenAsync((Instance)context.Target, token).ConfigureAwait(false);
        var info = await ServerInfo.ReadAsync(connection, token).ConfigureAwait(false);
        return info["loading"] == "0" ? (true, "it has") : (false, "it is loading");
    });

    /// <exception cref="SpecException">The spec is invalid.</exception>
    public static InstanceSpec Build(RedisSpec spec)
    {
        var settings = new RedisSettings(spec);
        if (settings.FindProblems().ToList() is [_, ..] problems)
        {
            throw new SpecException("Redis", problems);
        }

        if (spec.ExistingServer is null)
        {
            return BuildServer(spec, settings);
        }

        var address = ExistingAddress.Parse(spec.ExistingServer, settings.Password);
        return InstanceSpec.ForExternal(spec.Name, spec.Name, address.Endpoint) with
        {
            IsBehindProxy = true,
            CreateProtocol = static () => new RedisProtocol(),

            // The level follows the process, the date and the time. An asterisk marks a notice.
            IsRoutineLogLine = static line => line.Split(' ', 7) is [_, _, _, _, _, "*", _],
            AcquireLease = (_, token) => RedisLease.AcquireAsync(address, token),
        };
    }

    private static InstanceSpec BuildServer(RedisSpec spec, RedisSettings settings)
    {
        List<string> arguments = [.. GetReplicaArguments(spec), .. spec.Arguments];
        ServerArguments.RemovePassword(arguments, "--requirepass");
        var isReplica = ServerArguments.FindReplicaOf(arguments) >= 0;

        // The line ends the wait sooner, but the settings may keep it from the output.
        var hasStarted = Condition.Any(Condition.LogLine("Ready to accept connections"), _hasLoaded);

        // An engine in a virtual machine may forward the port seconds later.
        hasStarted = spec.Image is null ? hasStarted : hasStarted.Then(Condition.Tcp());

        // Between the defaults and the arguments, because the last value of a directive wins.
        string[] includes = settings.PublicLines.Length == 0 ? [] : [IncludedFiles.Option, $"{{directory}}/{SettingsFile}"];
        includes = settings.IncludedFile is { } file ? [IncludedFiles.Option, file, .. includes] : includes;
        var includedFiles = new IncludedFiles([.. includes, .. arguments]);

        // The rules for the default user replace its password, so the kit could not log in with one of its own.
        string[] directives = [.. includedFiles.Lines, .. settings.AllLines, .. string.Join(' ', arguments).Split("--")];
        var needsPassword = settings is { Password: null, IsLoginOff: false } && !directives.Any(DefaultUserRules().IsMatch);

        // In an image, the executable replaces the entry point, which would run it as a user without access to the directory.
        var executable = spec.Executable ?? (spec.Image is null ? InstalledProgram.TryFind("redis-server") : null) ?? "redis-server";
        var instance = new ServerSpec(executable, [.. _defaults, .. includes, .. arguments])
        {
            Name = spec.Name,
            Container = spec.Image is null ? null : new ContainerSpec(spec.Image),
            Readiness = isReplica ? hasStarted.Then(FirstSync.Done) : hasStarted,
        }.ToInstanceSpec();
        return instance with
        {
            Scheme = RedisInstances.Scheme,
            CreateProtocol = static () => new RedisProtocol(),
            Questions = answers => answers.Count > 0 ? []
                : spec.Image is null ? [new ProgramQuestion(executable, "--version")]
                : [new ProgramQuestion(executable, "--version"), ImageModules.Question],
            Prepare = WriteFilesAsync,
            Arguments = plan =>
            [
                "--protected-mode", "no",
                .. FindVersion(plan) >= new Version(7, 0) ? _version7Defaults : [],

                // Sentinel and clients connect to what a replica announces, and every primary can become one.
                .. plan.Self.PeerPort == plan.Self.Port ? Array.Empty<string>() : ["--replica-announce-port", $"{plan.Self.PeerPort}"],
                .. plan.Answers is [_, var modules] ? ImageModules.GetArguments(modules, [.. arguments, .. spec.Settings.Values]) : [],
                .. Separate(plan).Arguments,
            ],
            Access = plan => RedisAddress.Describe($"{plan.Self.Address}:{plan.Self.Port}", 0, Separate(plan).Password),
        };

        async Task WriteFilesAsync(PlanContext plan, CancellationToken cancellationToken)
        {
            if (needsPassword)
            {
                await RandomPassword.CreateAsync(plan, cancellationToken).ConfigureAwait(false);
            }

            await includedFiles.WriteCopiesAsync(plan, cancellationToken).ConfigureAwait(false);
            if (settings.PublicLines.Length > 0)
            {
                var path = Path.Combine(plan.Self.Directories.Root, SettingsFile);
                await File.WriteAllTextAsync(path, settings.PublicLines, cancellationToken).ConfigureAwait(false);
            }

            if (Separate(plan) is { Secrets.Length: > 0 } start)
            {
                await SecretFile.WriteAsync(start.SecretsPath, start.Secrets, cancellationToken).ConfigureAwait(false);
            }
        }

        // Only now, because the password of the primary may be a placeholder.
        (List<string> Arguments, string? Password, string Secrets, string SecretsPath) Separate(PlanContext plan)
        {
            var filled = instance.Arguments(plan).ToList();
            var primary = FindPrimary(spec, plan, filled);
            var random = RandomPassword.Find(plan);
            var password = needsPassword ? random : settings.Password;

            // After a failover, a primary follows a server that has the same password as itself.
            var primaryPassword = ServerArguments.RemovePassword(filled, PrimaryPassword) ?? settings.PrimaryPassword
                ?? (primary is null ? password : primary.Access.GetValueOrDefault("password"));
            var secrets = FormatSetting("requirepass", password) + FormatSetting("masterauth", primaryPassword) + settings.SecretLines;

            // What the kit has made may stay in a kept directory, so that the server can be started again by hand.
            var isRandom = password == random && primaryPassword == random && settings.SecretLines.Length == 0;
            var path = isRandom ? Path.Combine(plan.Self.Directories.Root, SecretsFile) : SecretFile.GetUserSecretPath(plan, SecretsFile);
            string[] login = secrets.Length == 0 ? [] : [IncludedFiles.Option, path];

            includedFiles.UseCopies(filled, plan);
            filled.InsertRange(IncludedFiles.FindEnd(filled), [.. login, .. GetReservedArguments(plan), "--logfile", settings.LogFile]);
            return (filled, password, secrets, path);
        }
    }

    /// <summary>They follow the included files, because the kit cannot read one that is only in the image.</summary>
    private static string[] GetReservedArguments(PlanContext plan) =>
    [
        "--port", $"{plan.Self.Port}", "--bind", plan.Self.ListenAddress, "--dir", plan.Self.Directories.Data,
        "--daemonize", "no",
    ];

    /// <returns>Version 0.0 if the server has not said it.</returns>
    private static Version FindVersion(PlanContext plan) =>
        plan.Answers is [var answer, ..] && PrintedVersion().Match(answer.Output) is { Success: true } match
            ? Version.Parse(match.Groups["version"].ValueSpan)
            : new Version(0, 0);

    /// <summary>As bytes, so that no character means anything to the parser of the file.</summary>
    private static string FormatSetting(string name, string? password) => password is null
        ? ""
        : $"{name} \"{string.Concat(Encoding.UTF8.GetBytes(password).Select(value => $"\\x{value:x2}"))}\"\n";

    /// <summary>As placeholders, so that the server is planned and started after its primary, and reaches it through a link.</summary>
    /// <exception cref="SpecException">The spec names no other server, or two.</exception>
    private static string[] GetReplicaArguments(RedisSpec spec) => spec.ReplicaOf switch
    {
        null => [],
        _ when ServerArguments.FindReplicaOf([.. spec.Arguments]) >= 0 =>
            throw new SpecException("Redis", [$"'{spec.Name}' has both ReplicaOf and the argument --replicaof; leave one out."]),
        var name when name.Length == 0 || name.Equals(spec.Name, StringComparison.OrdinalIgnoreCase) =>
            throw new SpecException("Redis", [$"ReplicaOf of '{spec.Name}' is '{name}'; it must be the name of another server."]),
        var name => ["--replicaof", $"{{{name}:host}}", $"{{{name}:port}}"],
    };

    /// <summary>Returns the server of the topology that the arguments name as the primary; null when there is none.</summary>
    /// <exception cref="SpecException">No server has the name that the spec gives.</exception>
    private static InstanceAllocation? FindPrimary(RedisSpec spec, PlanContext plan, List<string> arguments)
    {
        var port = ServerArguments.FindPrimaryPort(arguments);
        var primary = plan.Instances.FirstOrDefault(instance => ReplicationState.HasPort(instance, port));
        if (primary is null && plan.Instances.Any(instance => instance.Name.Equals(spec.ReplicaOf, StringComparison.OrdinalIgnoreCase)))
        {
            throw new SpecException("Redis", [
                $"ReplicaOf of '{spec.Name}' is '{spec.ReplicaOf}', an existing server; a replica would copy the data of others."]);
        }

        return primary is not null || spec.ReplicaOf is null ? primary : throw new SpecException("Redis", [
            $"ReplicaOf of '{spec.Name}' is '{spec.ReplicaOf}', but no server has that name. "
            + $"There are: {string.Join(", ", plan.Instances.Select(instance => instance.Name))}."]);
    }

    [GeneratedRegex(@"\bv=(?<version>[0-9]{1,4}\.[0-9]{1,4})")]
    private static partial Regex PrintedVersion();

    [GeneratedRegex(@"^(aclfile|user\s+default)\s", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex DefaultUserRules();
}
