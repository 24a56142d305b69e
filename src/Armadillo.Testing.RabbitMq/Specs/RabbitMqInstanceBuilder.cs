using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Specs;

/// <summary>Builds the instance of a spec, with its environment and configuration files.</summary>
internal sealed class RabbitMqInstanceBuilder(RabbitMqSpec spec)
{
    private const string Management = "management";
    private const string Distribution = "distribution";
    private const string PortMapper = "epmd";
    private const string PasswordSetting = "default_pass";
    private const string ExecutableName = "rabbitmq-server";

    /// <summary>Where Debian keeps the executable. What it puts on PATH starts that as another user, and only for root.</summary>
    private const string DebianExecutable = "/usr/lib/rabbitmq/bin/rabbitmq-server";

    private static readonly string[] _debianWrappers = ["/usr/sbin/rabbitmq-server", "/sbin/rabbitmq-server"];

    public InstanceSpec Build() => new()
    {
        Name = spec.Name,
        Role = "rabbitmq",

        // In an image it replaces the entry point, which would run it as a user without access to the directory.
        Program = spec.Executable ?? (spec.Image is null ? FindExecutable() : ExecutableName),
        Container = spec.Image is null ? null : new ContainerSpec(spec.Image),
        Ports = [PortSpec.Main, new(Management), new(Distribution), new(PortMapper)],
        Scheme = "amqp",
        Environment = GetEnvironment,

        // Those of the user's shell are for another server.
        WithheldVariables =
        [
            .. Environment.GetEnvironmentVariables().Keys.Cast<string>()
                .Where(name => name.StartsWith("RABBITMQ_", StringComparison.Ordinal)),
        ],
        Prepare = WriteFilesAsync,
        Access = Describe,

        // The port is open before the plugins are.
        Readiness = Condition.LogLine("Server startup complete"),
        IsImportantLogLine = static line => line.Contains(" [error] ", StringComparison.Ordinal),
        Stop = new StopSpec { IsSignalExitClean = true },
    };

    private static string FindExecutable()
    {
        var path = InstalledProgram.Find(ExecutableName, "rabbitmq-server");
        return _debianWrappers.Contains(path) && File.Exists(DebianExecutable) ? DebianExecutable : path;
    }

    private static string GetPath(PlanContext plan, string file) => Path.Combine(plan.Self.Directories.Root, file);

    /// <summary>A file in a directory of its own. Its words are hidden in reports, unlike those of the other settings.</summary>
    private string GetPasswordPath(PlanContext plan) => FindSetting(PasswordSetting) is null
        ? GetPath(plan, "secret-settings/password.conf")
        : SecretFile.GetUserSecretPath(plan, "password.conf");

    private Dictionary<string, string> Describe(PlanContext plan)
    {
        var (user, password) = (FindSetting("default_user") ?? "guest", FindSetting(PasswordSetting) ?? SecretFile.ReadPassword(plan));
        var userInfo = $"{Uri.EscapeDataString(user)}:{Uri.EscapeDataString(password)}";
        var url = $"amqp://{userInfo}@{plan.Self.Address}:{plan.Self.Port}/{Uri.EscapeDataString(FindSetting("default_vhost") ?? "/")}";
        return new()
        {
            ["connectionString"] = url,
            ["url"] = url,
            ["managementUrl"] = $"http://{plan.Self.Address}:{plan.Self.GetPort(Management)}",
            ["user"] = user,
            ["password"] = password,
        };
    }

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
        ["RABBITMQ_CONFIG_FILES"] = Path.GetDirectoryName(GetPasswordPath(plan))!,
        ["RABBITMQ_ENABLED_PLUGINS_FILE"] = GetPath(plan, "enabled_plugins"),
        ["RABBITMQ_CONF_ENV_FILE"] = GetPath(plan, "none"),
        ["RABBITMQ_MNESIA_BASE"] = plan.Self.Directories.Data,
        ["RABBITMQ_LOGS"] = "-",
        ["HOME"] = plan.Self.Directories.Data,

        // Otherwise a shell script stands between the signals and the server.
        ["RUNNING_UNDER_SYSTEMD"] = "true",
    };

    private string? FindSetting(string name) =>
        spec.Settings.Select(line => line.Split('=', 2)).LastOrDefault(parts => parts.Length == 2 && parts[0].Trim() == name)?[1].Trim();

    private static string Format(int number) => number.ToString(CultureInfo.InvariantCulture);

    private async Task WriteFilesAsync(PlanContext plan, CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(GetPath(plan, "enabled_plugins"), "[rabbitmq_management].\n", cancellationToken).ConfigureAwait(false);
        string[] lines =
        [
            $"management.tcp.ip = {plan.Self.ListenAddress}",
            $"management.tcp.port = {Format(plan.Self.GetPort(Management))}",
            "loopback_users = none",
            .. spec.Settings.Where(line => line.Split('=')[0].Trim() != PasswordSetting),
        ];
        await File.WriteAllLinesAsync(GetPath(plan, "rabbitmq.conf"), lines, cancellationToken).ConfigureAwait(false);
        var password = FindSetting(PasswordSetting) ?? await SecretFile.CreatePasswordAsync(plan, cancellationToken).ConfigureAwait(false);
        await SecretFile.WriteAsync(GetPasswordPath(plan), $"{PasswordSetting} = {password}\n", cancellationToken).ConfigureAwait(false);
    }
}
