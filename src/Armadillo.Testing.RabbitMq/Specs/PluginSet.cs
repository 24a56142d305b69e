using System.Globalization;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.RabbitMq.Specs;

/// <summary>The plugins of a server. Without settings, those that listen would take their well-known ports on all interfaces.</summary>
internal sealed partial class PluginSet(IReadOnlyList<string> names)
{
    /// <summary>The list follows its heading at once.</summary>
    private static readonly TimeSpan _listTimeout = TimeSpan.FromSeconds(2);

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

    public IEnumerable<PortSpec> Ports => Sections.Select(section => new PortSpec(GetPortName(section)));

    /// <summary>The content of the file <c>enabled_plugins</c>.</summary>
    public string FileContent => $"[{string.Join(',', names.Prepend("rabbitmq_management").Distinct())}].\n";

    private IEnumerable<string> Sections =>
        _listeners.Where(listener => listener.Plugins.Any(names.Contains)).Select(listener => listener.Section);

    public static IEnumerable<string> FindProblems(IReadOnlyList<string> names) => names.Select(name =>
        !PluginName().IsMatch(name) ? $"Plugin '{name}' is not a valid name, such as rabbitmq_shovel."
        : name is "rabbitmq_web_mqtt_examples" or "rabbitmq_web_stomp_examples" ? $"Plugin '{name}' needs a fixed port; leave it out."
        : null).OfType<string>();

    /// <summary>Adds the wait for the list of the plugins that have started.</summary>
    public Condition AddWait(Condition hasStarted) => names.Count == 0
        ? hasStarted
        : hasStarted.Then(Condition.When("it has listed its plugins", IsListCompleteAsync).Within(_listTimeout));

    /// <summary>Returns the step that checks that all plugins run. The server starts without one that it does not have.</summary>
    public IReadOnlyList<SeedStep> CreateCheck() =>
        names.Count == 0 ? [] : [new SeedStep("check of the plugins", (servers, token) => CheckAsync(servers[0], token))];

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

    [GeneratedRegex(@" \* (?<name>\w+)")]
    private static partial Regex ListedPlugin();

    [GeneratedRegex("Server startup complete; (?<count>[0-9]{1,4}) plugins started", RegexOptions.RightToLeft)]
    private static partial Regex LastHeading();

    private static async Task<string> ReadLogAsync(IInstanceInfo server, CancellationToken cancellationToken)
    {
        var path = ((Instance)server).Plan.StandardOutputPath;
        using var reader = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
        return await reader.ReadToEndAsync(cancellationToken).ConfigureAwait(false);
    }

    private List<string> FindMissing(string log) =>
        [.. names.Except(ListedPlugin().Matches(log).Select(match => match.Groups["name"].Value))];

    private async ValueTask<(bool IsMet, string Detail)> IsListCompleteAsync(ConditionContext context, CancellationToken cancellationToken)
    {
        var log = await ReadLogAsync(context.Target, cancellationToken).ConfigureAwait(false);
        var missing = FindMissing(log);
        var isComplete = missing.Count == 0 || (LastHeading().Match(log) is { Success: true } heading && log.EndsWith('\n')
            && ListedPlugin().Count(log[heading.Index..]) >= int.Parse(heading.Groups["count"].ValueSpan, CultureInfo.InvariantCulture));
        return (isComplete, isComplete ? "it has" : $"the list lacks {string.Join(", ", missing)}");
    }

    private async Task CheckAsync(IInstanceInfo server, CancellationToken cancellationToken)
    {
        if (FindMissing(await ReadLogAsync(server, cancellationToken).ConfigureAwait(false)) is [_, ..] missing)
        {
            throw new InvalidOperationException($"the server does not have {string.Join(", ", missing)}. Correct the name in Plugins, or "
                + "use an installation or image with that plugin. 'rabbitmq-plugins list' shows the plugins of a server.");
        }
    }
}
