using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Existing;
using Armadillo.Testing.RabbitMq.Protocol;
using Armadillo.Testing.RabbitMq.Wire;

namespace Armadillo.Testing.RabbitMq.Specs;

/// <summary>Builds the topology of a spec. Its server starts with only the kit's administrator, who then imports the rest.</summary>
internal sealed class RabbitMqInstanceBuilder(RabbitMqSpec spec, RabbitMqSettings settings, StartupDefinitions definitions)
{
    private const string Management = "management";
    private const string Distribution = "distribution";
    private const string PortMapper = "epmd";
    private const string Role = "rabbitmq";

    /// <summary>In a directory of its own. Its words are hidden in reports, unlike those of the other settings.</summary>
    private const string PasswordFile = "secret-settings/password.conf";

    private readonly PluginSet _plugins = new(spec.Plugins);

    /// <exception cref="SpecException">The spec is invalid.</exception>
    public static TopologySpec Build(RabbitMqSpec spec)
    {
        var settings = new RabbitMqSettings(spec);
        if (settings.FindProblems().ToList() is [_, ..] problems)
        {
            throw new SpecException("RabbitMQ", problems);
        }

        var definitions = new StartupDefinitions(settings.DefinitionsPath is { } path ? DefinitionFiles.Read(path) : [], settings);
        if (spec.ExistingServer is null)
        {
            definitions.CheckPassword();
            definitions.CheckLinks();
            var builder = new RabbitMqInstanceBuilder(spec, settings, definitions);
            return new TopologySpec
            {
                Name = spec.Name,
                Instances = [builder.BuildServer()],
                Seeds = [new SeedStep("plugins and definitions", builder.PrepareAsync)],
            };
        }

        var request = new LeaseRequest
        {
            Administrator = ExistingAddress.Parse(spec.ExistingServer),
            User = settings.User,
            Password = settings.Password,
            VirtualHost = settings.VirtualHost,
            Plugins = spec.Plugins,
            Definitions = settings.DefinitionsPath is null ? null : definitions.ForOneVirtualHost(),
        };
        var existing = InstanceSpec.ForExternal(spec.Name, Role, request.Administrator.Endpoint) with
        {
            CreateProtocol = static () => new AmqpProtocol(),
            AcquireLease = (_, token) => RabbitMqLease.AcquireAsync(request, token),
        };
        return new TopologySpec { Name = spec.Name, Instances = [existing] };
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
        Environment = plan => GetEnvironment(plan).Concat(spec.Image is null ? [ModulePreload.GetVariable()] : []),

        // Those of the user's shell are for another server.
        WithheldVariables =
        [
            .. Environment.GetEnvironmentVariables().Keys.Cast<string>()
                .Where(name => name.StartsWith("RABBITMQ_", StringComparison.Ordinal)),
        ],
        Prepare = WriteFilesAsync,
        Access = Describe,

        // An engine in a virtual machine may forward the port seconds later.
        Readiness = spec.Image is null ? PluginSet.AreStarted : PluginSet.AreStarted.Then(Condition.Tcp()),
        IsRoutineLogLine = static line => line.Contains(" [info] ", StringComparison.Ordinal),
        IsImportantLogLine = static line => line.Contains(" [error] ", StringComparison.Ordinal),

        // Its shutdown takes 7 s.
        Stop = new StopSpec { MayKillAtEnd = true },
    };

    private static string GetPath(PlanContext plan, string file) => Path.Combine(plan.Self.Directories.Root, file);

    private Dictionary<string, string> Describe(PlanContext plan)
    {
        var random = SecretFile.ReadPassword(plan);
        var user = new Login(
            new UriBuilder("amqp", plan.Self.Address, plan.Self.Port).Uri,
            new UriBuilder("http", plan.Self.Address, plan.Self.GetPort(Management)).Uri,
            definitions.User,
            definitions.Password ?? random);
        return new(user.Describe(definitions.VirtualHost))
        {
            [Login.AdministratorKey] = Login.Administrator,
            [Login.AdministratorPasswordKey] = random,
        };
    }

    private async Task PrepareAsync(IReadOnlyList<IInstanceInfo> instances, CancellationToken cancellationToken)
    {
        var server = (Instance)instances.First(instance => instance.Role == Role);
        await _plugins.CheckAsync(server, cancellationToken).ConfigureAwait(false);
        using var api = new ManagementApi(Login.OfKit(server));
        await DefinitionImport.RunAsync(api, definitions.Complete(server.Access["password"]), cancellationToken).ConfigureAwait(false);
        if (!definitions.AllVirtualHosts.Contains("/"))
        {
            await api.DeleteAsync(["vhosts", "/"], cancellationToken).ConfigureAwait(false);
        }
    }

    private static Dictionary<string, string> GetEnvironment(PlanContext plan) => new()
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
        ["RABBITMQ_SERVER_START_ARGS"] = PluginSet.ReportArguments,
        ["RABBITMQ_CONFIG_FILE"] = GetPath(plan, "rabbitmq.conf"),
        ["RABBITMQ_CONFIG_FILES"] = GetPath(plan, PasswordFile),
        ["RABBITMQ_ENABLED_PLUGINS_FILE"] = GetPath(plan, "enabled_plugins"),
        ["RABBITMQ_CONF_ENV_FILE"] = GetPath(plan, "none"),
        ["RABBITMQ_MNESIA_BASE"] = plan.Self.Directories.Data,
        ["RABBITMQ_LOGS"] = "-",

        // Version 3 still opens a log of upgrades, by default in a directory that only root and its own user can write.
        ["RABBITMQ_LOG_BASE"] = plan.Self.Directories.Temporary,
        ["HOME"] = plan.Self.Directories.Data,

        // Otherwise a shell script stands between the signals and the server.
        ["RUNNING_UNDER_SYSTEMD"] = "true",

        // Erlang's crash dump has the memory of the server with its passwords, and would stay in the kept directory.
        ["ERL_CRASH_DUMP_SECONDS"] = "0",
    };

    private static string Format(int number) => number.ToString(CultureInfo.InvariantCulture);

    private async Task WriteFilesAsync(PlanContext plan, CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(GetPath(plan, "enabled_plugins"), _plugins.FileContent, cancellationToken).ConfigureAwait(false);
        var configuration = string.Concat(GetLines(plan).Select(setting => $"{setting}\n"));
        await File.WriteAllTextAsync(GetPath(plan, "rabbitmq.conf"), configuration, cancellationToken).ConfigureAwait(false);
        var password = await SecretFile.CreatePasswordAsync(plan, cancellationToken).ConfigureAwait(false);
        await SecretFile.WriteAsync(GetPath(plan, PasswordFile), $"default_pass = {password}\n", cancellationToken).ConfigureAwait(false);
    }

    private IEnumerable<string> GetLines(PlanContext plan) =>
    [
        $"management.tcp.ip = {plan.Self.ListenAddress}",
        $"management.tcp.port = {Format(plan.Self.GetPort(Management))}",
        "loopback_users = none",
        $"default_user = {Login.Administrator}",
        "default_user_tags.administrator = true",

        // The reset publishes the messages of the baseline again, and they may name their user.
        "default_user_tags.impersonator = true",
        .. _plugins.GetLines(plan.Self, settings.OtherLines),
        .. settings.OtherLines,
    ];
}
