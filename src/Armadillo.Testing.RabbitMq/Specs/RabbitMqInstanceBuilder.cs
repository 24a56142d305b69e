using System.Globalization;
using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Existing;
using Armadillo.Testing.RabbitMq.Protocol;
using Armadillo.Testing.RabbitMq.Wire;

namespace Armadillo.Testing.RabbitMq.Specs;

/// <summary>Builds the instance of a spec, with its environment and configuration files.</summary>
internal sealed class RabbitMqInstanceBuilder(RabbitMqSpec spec, RabbitMqSettings settings, StartupDefinitions? definitions)
{
    private const string Management = "management";
    private const string Distribution = "distribution";
    private const string PortMapper = "epmd";
    private const string Role = "rabbitmq";

    private readonly PluginSet _plugins = new(spec.Plugins);

    private static Condition HasStarted => Condition.LogLine("Server startup complete");

    private string User => definitions?.User ?? settings.User ?? "guest";

    private string VirtualHost => definitions?.VirtualHost ?? settings.VirtualHost ?? "/";

    /// <summary>The password that the test author gave; null when the kit makes one.</summary>
    private string? UserPassword => definitions?.Password ?? settings.Password;

    /// <summary>Whether the login has characters that <c>rabbitmq.conf</c> of some version reads as syntax, or cannot read.</summary>
    private bool NeedsErlangTerms => new[] { User, VirtualHost, UserPassword ?? "" }
        .Any(text => text != text.Trim() || text.Any(c => c is < ' ' or > '~' or '#' or '\'' or '$'));

    /// <exception cref="SpecException">The spec is invalid.</exception>
    public static InstanceSpec Build(RabbitMqSpec spec)
    {
        var settings = new RabbitMqSettings(spec);
        if (settings.FindProblems().ToList() is [_, ..] problems)
        {
            throw new SpecException("RabbitMQ", problems);
        }

        var definitions = settings.DefinitionsPath is { } path ? new StartupDefinitions(DefinitionFiles.Read(path), settings) : null;
        if (spec.ExistingServer is null)
        {
            definitions?.CheckPassword();
            definitions?.CheckLinks();
            return new RabbitMqInstanceBuilder(spec, settings, definitions).BuildServer();
        }

        var request = new LeaseRequest
        {
            Administrator = ExistingAddress.Parse(spec.ExistingServer),
            User = settings.User,
            Password = settings.Password,
            VirtualHost = settings.VirtualHost,
            Plugins = spec.Plugins,
            Definitions = definitions?.ForOneVirtualHost(),
        };
        return InstanceSpec.ForExternal(spec.Name, Role, request.Administrator.Endpoint) with
        {
            CreateProtocol = static () => new AmqpProtocol(),
            AcquireLease = (_, token) => RabbitMqLease.AcquireAsync(request, token),
        };
    }

    private InstanceSpec BuildServer() => new()
    {
        Name = spec.Name,
        Role = Role,

        // In an image it replaces the entry point, which would run it as a user without access to the directory.
        Program = spec.Executable ?? (spec.Image is null ? RabbitMqProduct.FindExecutable() : RabbitMqProduct.ExecutableName),
        Container = spec.Image is null ? null : new ContainerSpec(spec.Image),
        Ports = [PortSpec.Main, new(Management), new(Distribution), new(PortMapper), .. _plugins.Ports],
        Scheme = "amqp",
        CreateProtocol = static () => new AmqpProtocol(),
        Environment = plan => GetEnvironment(plan).Concat(GetLoginEnvironment(plan))
            .Concat(spec.Image is null ? [ModulePreload.GetVariable()] : []),

        // Those of the user's shell are for another server.
        WithheldVariables =
        [
            .. Environment.GetEnvironmentVariables().Keys.Cast<string>()
                .Where(name => name.StartsWith("RABBITMQ_", StringComparison.Ordinal)),
        ],
        Prepare = WriteFilesAsync,
        Access = Describe,

        // The port is open before the plugins are. An engine in a virtual machine may forward it seconds later.
        Readiness = _plugins.AddWait(spec.Image is null ? HasStarted : HasStarted.Then(Condition.Tcp())),
        IsRoutineLogLine = static line => line.Contains(" [info] ", StringComparison.Ordinal),
        IsImportantLogLine = static line => line.Contains(" [error] ", StringComparison.Ordinal),
        Stop = new StopSpec { IsSignalExitClean = true },
    };

    private static string GetPath(PlanContext plan, string file) => Path.Combine(plan.Self.Directories.Root, file);

    /// <summary>Below the directory whose files have their words hidden in reports: those would be the names of all queues.</summary>
    private static string GetDefinitionsPath(PlanContext plan) =>
        SecretFile.GetUserSecretPath(plan, Path.Combine("definitions", "definitions.json"));

    /// <summary>As bytes, so that no character means anything to the parser of the file.</summary>
    private static string FormatTerm(string key, string value) => $"{{{key}, <<{string.Join(", ", Encoding.UTF8.GetBytes(value))}>>}}";

    /// <summary>A file in a directory of its own. Its words are hidden in reports, unlike those of the other settings.</summary>
    private string GetPasswordPath(PlanContext plan) => UserPassword is null
        ? GetPath(plan, "secret-settings/password.conf")
        : SecretFile.GetUserSecretPath(plan, "password.conf");

    private string GetTermsPath(PlanContext plan) => Path.Combine(Path.GetDirectoryName(GetPasswordPath(plan))!, "advanced.config");

    private Dictionary<string, string> Describe(PlanContext plan) => new Login(
        new UriBuilder("amqp", plan.Self.Address, plan.Self.Port).Uri,
        new UriBuilder("http", plan.Self.Address, plan.Self.GetPort(Management)).Uri,
        User,
        UserPassword ?? SecretFile.ReadPassword(plan)).Describe(VirtualHost);

    private Dictionary<string, string> GetEnvironment(PlanContext plan) => new()
    {
        ["RABBITMQ_NODENAME"] = "rabbit@localhost",
        ["RABBITMQ_NODE_IP_ADDRESS"] = plan.Self.ListenAddress,
        ["RABBITMQ_NODE_PORT"] = Format(plan.Self.Port),
        ["RABBITMQ_DIST_PORT"] = Format(plan.Self.GetPort(Distribution)),

        // The port mapper of Erlang stays behind when it is shared, and must belong to this server to end with it.
        ["ERL_EPMD_PORT"] = Format(plan.Self.GetPort(PortMapper)),
        ["ERL_EPMD_ADDRESS"] = "127.0.0.1",
        ["RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"] = "-kernel inet_dist_use_interface {127,0,0,1} "
            + $"-rabbit quorum_tick_interval {Format((int)QueueStatus.ReportInterval.TotalMilliseconds)}",
        ["RABBITMQ_CONFIG_FILE"] = GetPath(plan, "rabbitmq.conf"),
        ["RABBITMQ_CONFIG_FILES"] = GetPasswordPath(plan),
        ["RABBITMQ_ENABLED_PLUGINS_FILE"] = GetPath(plan, "enabled_plugins"),
        ["RABBITMQ_CONF_ENV_FILE"] = GetPath(plan, "none"),
        ["RABBITMQ_MNESIA_BASE"] = plan.Self.Directories.Data,
        ["RABBITMQ_LOGS"] = "-",

        // Version 3 still opens a log of upgrades, by default in a directory that only root and its own user can write.
        ["RABBITMQ_LOG_BASE"] = plan.Self.Directories.Temporary,
        ["HOME"] = plan.Self.Directories.Data,

        // Otherwise a shell script stands between the signals and the server.
        ["RUNNING_UNDER_SYSTEMD"] = "true",
    };

    private IEnumerable<KeyValuePair<string, string>> GetLoginEnvironment(PlanContext plan)
    {
        if (NeedsErlangTerms)
        {
            yield return new("RABBITMQ_ADVANCED_CONFIG_FILE", GetTermsPath(plan));
        }

        if (UserPassword is not null || definitions is not null)
        {
            // Erlang's crash dump has the memory of the server, and would stay in the kept directory.
            yield return new("ERL_CRASH_DUMP_SECONDS", "0");
        }
    }

    private static string Format(int number) => number.ToString(CultureInfo.InvariantCulture);

    private async Task WriteFilesAsync(PlanContext plan, CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(GetPath(plan, "enabled_plugins"), _plugins.FileContent, cancellationToken).ConfigureAwait(false);
        var configuration = string.Concat(GetLines(plan).Select(setting => $"{setting}\n"));
        await File.WriteAllTextAsync(GetPath(plan, "rabbitmq.conf"), configuration, cancellationToken).ConfigureAwait(false);
        var password = UserPassword ?? await SecretFile.CreatePasswordAsync(plan, cancellationToken).ConfigureAwait(false);
        var line = NeedsErlangTerms ? "# The login is in advanced.config." : $"{RabbitMqSettings.PasswordKey} = {password}";
        await SecretFile.WriteAsync(GetPasswordPath(plan), $"{line}\n", cancellationToken).ConfigureAwait(false);
        if (NeedsErlangTerms)
        {
            var terms = string.Join(
                ", ",
                FormatTerm(RabbitMqSettings.UserKey, User),
                FormatTerm(RabbitMqSettings.PasswordKey, password),
                FormatTerm(RabbitMqSettings.VirtualHostKey, VirtualHost));
            await SecretFile.WriteAsync(GetTermsPath(plan), $"[{{rabbit, [{terms}]}}].\n", cancellationToken).ConfigureAwait(false);
        }

        if (definitions is not null)
        {
            await SecretFile.WriteAsync(GetDefinitionsPath(plan), definitions.Complete(password).ToJsonString(), cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private IEnumerable<string> GetLines(PlanContext plan) =>
    [
        $"management.tcp.ip = {plan.Self.ListenAddress}",
        $"management.tcp.port = {Format(plan.Self.GetPort(Management))}",
        "loopback_users = none",
        .. NeedsErlangTerms
            ? Array.Empty<string>()
            : [$"{RabbitMqSettings.UserKey} = {User}", $"{RabbitMqSettings.VirtualHostKey} = {VirtualHost}"],
        .. _plugins.GetLines(plan.Self, settings.OtherLines),
        .. GetImportLines(plan),
        .. settings.OtherLines,
    ];

    /// <summary>The older key works in more versions, but not together with the options of the newer one.</summary>
    private string[] GetImportLines(PlanContext plan) => definitions is null ? []
        : settings.OtherLines.Any(line => RabbitMqSettings.GetKey(line).StartsWith("definitions.", StringComparison.Ordinal))
            ? [
                "definitions.import_backend = local_filesystem",
                $"definitions.local.path = {plan.Self.GetServerPath(GetDefinitionsPath(plan))}",
            ]
            : [$"load_definitions = {plan.Self.GetServerPath(GetDefinitionsPath(plan))}"];
}
