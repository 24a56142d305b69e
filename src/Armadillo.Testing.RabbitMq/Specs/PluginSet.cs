using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.RabbitMq.Specs;

/// <summary>The plugins of a server. Without settings, those that listen would take their well-known ports on all interfaces.</summary>
internal sealed partial class PluginSet(IReadOnlyList<string> names)
{
    /// <summary>Erlang evaluates this when the broker has booted, and prints the result whatever the settings of the log.</summary>
    public const string ReportArguments = "-eval erlang:display({started_with_plugins,rabbit_plugins:active()})";

    /// <summary>The section of each listener's settings, and the plugins that enable it.</summary>
    private static readonly (string Section, string[] Plugins)[] _listeners =
    [
        ("mqtt", ["rabbitmq_mqtt", "rabbitmq_web_mqtt"]),
        ("stomp", ["rabbitmq_stomp", "rabbitmq_web_stomp"]),
        ("stream", ["rabbitmq_stream", "rabbitmq_stream_management"]),
        ("prometheus", ["rabbitmq_prometheus", "rabbitmq_federation_prometheus", "rabbitmq_shovel_prometheus"]),
        ("web_mqtt", ["rabbitmq_web_mqtt"]),
        ("web_stomp", ["rabbitmq_web_stomp"]),
    ];

    public static Condition AreStarted { get; } = Condition.LogLine(Report());

    public IEnumerable<PortSpec> Ports => Sections.Select(section => new PortSpec(GetPortName(section)));

    /// <summary>The content of the file <c>enabled_plugins</c>.</summary>
    public string FileContent => $"[{string.Join(',', names.Prepend("rabbitmq_management").Distinct())}].\n";

    private IEnumerable<string> Sections =>
        _listeners.Where(listener => listener.Plugins.Any(names.Contains)).Select(listener => listener.Section);

    public static IEnumerable<string> FindProblems(IReadOnlyList<string> names) => names.Select(name =>
        !PluginName().IsMatch(name) ? $"Plugin '{name}' is not a valid name, such as rabbitmq_shovel."
        : name is "rabbitmq_web_mqtt_examples" or "rabbitmq_web_stomp_examples" ? $"Plugin '{name}' needs a fixed port; leave it out."
        : null).OfType<string>();

    /// <summary>Checks that all plugins run. The server starts without one that it does not have.</summary>
    public async Task CheckAsync(Instance server, CancellationToken cancellationToken)
    {
        var path = server.Plan.StandardOutputPath;
        using var reader = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
        var output = await reader.ReadToEndAsync(cancellationToken).ConfigureAwait(false);
        if (names.Except(Report().Match(output).Groups["names"].Value.Split(',')).ToList() is [_, ..] missing)
        {
            throw new InvalidOperationException($"the server does not have {string.Join(", ", missing)}. Correct the name in Plugins, or "
                + "use an installation or image with that plugin. 'rabbitmq-plugins list' shows the plugins of a server.");
        }
    }

    /// <summary>Returns the lines of <c>rabbitmq.conf</c> that move the listeners, except those that the spec sets itself.</summary>
    public IEnumerable<string> GetLines(InstanceAllocation server, IEnumerable<string> userLines)
    {
        var host = server.ListenAddress;
        foreach (var section in Sections)
        {
            var port = server.GetPort(GetPortName(section)).ToString(CultureInfo.InvariantCulture);
            if (section is "prometheus" or "web_mqtt" or "web_stomp")
            {
                yield return $"{section}.tcp.ip = {host}";
                yield return $"{section}.tcp.port = {port}";
            }
            else if (!userLines.Any(line => line.TrimStart().StartsWith($"{section}.listeners.tcp", StringComparison.Ordinal)))
            {
                yield return $"{section}.listeners.tcp.default = {host}:{port}";
            }

            if (section == "stream")
            {
                // Clients connect to what the server announces, by default the name of the machine.
                yield return $"stream.advertised_host = {server.Address}";
            }
        }
    }

    private static string GetPortName(string section) => section.Replace('_', '-');

    [GeneratedRegex(@"^[a-z][a-zA-Z0-9_]*\z")]
    private static partial Regex PluginName();

    [GeneratedRegex(@"started_with_plugins,\[(?<names>[\w,]*)\]")]
    private static partial Regex Report();
}
