using Armadillo.Testing.Containers.Engines;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Compose;

/// <summary>The keys of a service that go to the engine as they are.</summary>
internal static class ComposeEngineKeys
{
    /// <summary>Adds a key to the settings; <see langword="null"/> when it is none of these.</summary>
    internal static EngineSettings? Read(ComposeReader reader, EngineSettings settings, string key, ComposeNode value)
    {
        return key switch
        {
            "hostname" => Text("hostname", (parameters, text) => parameters.Hostname = text),
            "domainname" => Text("domainname", (parameters, text) => parameters.Domainname = text),
            "tty" => Flag("tty", (parameters, isOn) => parameters.Tty = isOn),
            "stdin_open" => Flag("interactive", (parameters, isOn) => parameters.OpenStdin = isOn),
            "init" => Flag("init", (parameters, isOn) => (parameters.HostConfig!.Init, parameters.HostConfig.PidMode) = (isOn, isOn ? null! : parameters.HostConfig.PidMode)),
            "privileged" => Flag("privileged", (parameters, isOn) => parameters.HostConfig!.Privileged = isOn),
            "read_only" => Flag("read-only", (parameters, isOn) => parameters.HostConfig!.ReadonlyRootfs = isOn),
            "oom_kill_disable" => Flag("oom-kill-disable", (parameters, isOn) => parameters.HostConfig!.OomKillDisable = isOn),
            "cap_drop" => List("cap-drop", (parameters, items) => parameters.HostConfig!.CapDrop = items),
            "security_opt" => List("security-opt", (parameters, items) => parameters.HostConfig!.SecurityOpt = items),
            "group_add" => List("group-add", (parameters, items) => parameters.HostConfig!.GroupAdd = items),
            "device_cgroup_rules" => List("device-cgroup-rule", (parameters, items) => parameters.HostConfig!.DeviceCgroupRules = items),
            "dns" => List("dns", (parameters, items) => parameters.HostConfig!.DNS = items),
            "dns_search" => List("dns-search", (parameters, items) => parameters.HostConfig!.DNSSearch = items),
            "dns_opt" => List("dns-option", (parameters, items) => parameters.HostConfig!.DNSOptions = items),
            "extra_hosts" => AddHosts(reader, settings, value),
            "devices" => AddDevices(reader, settings, value),
            "ulimits" => AddLimits(reader, settings, value),
            "gpus" => AddGpus(settings, value),
            "sysctls" => reader.ReadLabels(value, key) is var values ? settings.With(Options("sysctl", values.Select(pair => $"{pair.Key}={pair.Value}")), parameters => parameters.HostConfig!.Sysctls = values) : null,
            "storage_opt" => reader.ReadLabels(value, key) is var values ? settings.With(Options("storage-opt", values.Select(pair => $"{pair.Key}={pair.Value}")), parameters => parameters.HostConfig!.StorageOpt = values) : null,
            "cpu_shares" => Number("cpu-shares", (parameters, number) => parameters.HostConfig!.CPUShares = number),
            "cpu_quota" => Number("cpu-quota", (parameters, number) => parameters.HostConfig!.CPUQuota = number),
            "cpu_count" => Number("cpu-count", (parameters, number) => parameters.HostConfig!.CPUCount = number),
            "cpu_percent" => Number("cpu-percent", (parameters, number) => parameters.HostConfig!.CPUPercent = number),
            "cpu_rt_period" => Microseconds("cpu-rt-period", (parameters, number) => parameters.HostConfig!.CPURealtimePeriod = number),
            "cpu_rt_runtime" => Microseconds("cpu-rt-runtime", (parameters, number) => parameters.HostConfig!.CPURealtimeRuntime = number),
            "cpu_period" => Number("cpu-period", (parameters, number) => parameters.HostConfig!.CPUPeriod = number),
            "oom_score_adj" => Number("oom-score-adj", (parameters, number) => parameters.HostConfig!.OomScoreAdj = number),
            "mem_swappiness" => Number("memory-swappiness", (parameters, number) => parameters.HostConfig!.MemorySwappiness = number),
            "mem_reservation" => Bytes("memory-reservation", (parameters, bytes) => parameters.HostConfig!.MemoryReservation = bytes),
            "memswap_limit" => Bytes("memory-swap", (parameters, bytes) => parameters.HostConfig!.MemorySwap = bytes),
            "cpuset" => Text("cpuset-cpus", (parameters, text) => parameters.HostConfig!.CpusetCpus = text),
            "cgroup" => Text("cgroupns", (parameters, text) => parameters.HostConfig!.CgroupnsMode = text),
            "cgroup_parent" => Text("cgroup-parent", (parameters, text) => parameters.HostConfig!.CgroupParent = text),
            "runtime" => Text("runtime", (parameters, text) => parameters.HostConfig!.Runtime = text),
            "isolation" => Text("isolation", (parameters, text) => parameters.HostConfig!.Isolation = text),
            "uts" => Text("uts", (parameters, text) => parameters.HostConfig!.UTSMode = text),
            "userns_mode" => Text("userns", (parameters, text) => parameters.HostConfig!.UsernsMode = text),
            "ipc" => Shared("ipc", (parameters, text) => parameters.HostConfig!.IpcMode = text),
            "pid" => Shared("pid", (parameters, text) => parameters.HostConfig!.PidMode = text),
            "volumes_from" => AddVolumesFrom(reader, settings, value),
            "post_start" => settings with { StartCommands = [.. ReadCommands(reader, key, value)] },
            "pre_stop" => settings with { StopCommands = [.. ReadCommands(reader, key, value)] },
            "platform" => settings with { Platform = reader.ReadString(value, key) is { Length: > 0 } platform ? platform : null },
            "pull_policy" => settings with { Pull = ReadPullPolicy(reader, value) },

            // How fast disks are shared, and names for a log of the engine, make no difference to a test.
            "blkio_config" or "mac_address" or "credential_spec" => settings,
            _ => null,
        };

        EngineSettings Text(string option, Action<CreateContainerParameters, string> apply) =>
            Add(option, reader.ReadString(value, key), apply);

        EngineSettings Shared(string option, Action<CreateContainerParameters, string> apply) =>
            reader.ReadString(value, key) is var text && text.Split(':', 2) is ["service" or "container", var peer]
            ? settings.With(
                Options(option, [$"container:{peer}"]),
                (parameters, getContainerId) => apply(parameters, $"container:{getContainerId(text)}"))
            : settings.With(Options(option, [text]), parameters => apply(parameters, text));

        EngineSettings Flag(string option, Action<CreateContainerParameters, bool> apply) =>
            reader.ReadBoolean(value) is var isOn ? settings.With($"--{option}={(isOn ? "true" : "false")}", parameters => apply(parameters, isOn)) : settings;

        EngineSettings Number(string option, Action<CreateContainerParameters, long> apply) =>
            Add(option, reader.ReadInteger(value), apply);

        EngineSettings Microseconds(string option, Action<CreateContainerParameters, long> apply) =>
            value.Kind == ComposeKind.String && !long.TryParse(value.Text, out _)
                ? Add(option, (long)reader.ReadDuration(value).TotalMicroseconds, apply)
                : Number(option, apply);

        EngineSettings Bytes(string option, Action<CreateContainerParameters, long> apply) =>
            Add(option, value.Text == "-1" ? -1 : reader.ReadByteCount(value), apply);

        EngineSettings Add<T>(string option, T content, Action<CreateContainerParameters, T> apply) =>
            settings.With(Options(option, [$"{content}"]), parameters => apply(parameters, content));

        EngineSettings List(string option, Action<CreateContainerParameters, IList<string>> apply)
        {
            List<string> items = [.. value.IsScalar ? [value.Text] : reader.ReadItems(value, key).Select(item => reader.ReadText(item, $"an item of {key}"))];
            return settings.With(Options(option, items), parameters => apply(parameters, items));
        }
    }

    private static string Options(string name, IEnumerable<string> values) =>
        string.Join(' ', values.Select(value => $"--{name} {ShellText.Quote(value)}"));

    /// <summary>Reads the commands that run in a container after its start or before its stop.</summary>
    private static IEnumerable<ContainerExecCreateParameters> ReadCommands(ComposeReader reader, string kind, ComposeNode value)
    {
        foreach (var node in reader.ReadItems(value, kind))
        {
            var hook = new ContainerExecCreateParameters();
            foreach (var (key, keyNode, content) in reader.ReadEntries(node, $"an item of {kind}"))
            {
                switch (key)
                {
                    case "command": hook.Cmd = [.. reader.ReadCommand(content, key) ?? []]; break;
                    case "user": hook.User = reader.ReadString(content, key); break;
                    case "privileged": hook.Privileged = reader.ReadBoolean(content); break;
                    case "working_dir": hook.WorkingDir = reader.ReadString(content, key); break;
                    case "environment":
                        hook.Env = [.. reader.ReadVariables(content, key).Select(variable => $"{variable.Key}={variable.Value}")];
                        break;
                    default: reader.AddUnsupportedKey(keyNode, kind); break;
                }
            }

            if (hook.Cmd is not { Count: > 0 })
            {
                reader.AddProblem(node, $"an item of {kind} needs a command.");
                continue;
            }

            yield return hook;
        }
    }

    private static ImagePullPolicy? ReadPullPolicy(ComposeReader reader, ComposeNode value)
    {
        switch (reader.ReadString(value, "pull_policy"))
        {
            case "always": return ImagePullPolicy.Always;
            case "never": return ImagePullPolicy.Never;
            case "missing" or "if_not_present" or "build" or "refresh" or "daily" or "weekly": return null;
            case var text when text.StartsWith("every_", StringComparison.Ordinal): return null;
            default:
                reader.AddProblem(value, $"'{value}' is not a pull policy such as always, missing or never.");
                return null;
        }
    }

    private static EngineSettings AddHosts(ComposeReader reader, EngineSettings settings, ComposeNode value)
    {
        // An address of IPv6 has colons itself.
        List<string> hosts = value.Kind == ComposeKind.Mapping
            ? [.. value.Entries.SelectMany(entry => reader.ReadOneOrMore(entry.Value, "extra_hosts").Select(address => $"{entry.Key.Text}:{address}"))]
            : [.. reader.ReadStrings(value, "extra_hosts").Select(text => text.IndexOfAny(['=', ':']) is > 0 and var separator ? $"{text[..separator]}:{text[(separator + 1)..].Trim('[', ']')}" : Report(text))];
        return settings.With(Options("add-host", hosts), parameters => parameters.HostConfig!.ExtraHosts = hosts);

        string Report(string text)
        {
            reader.AddProblem(value, $"'{text}' is not a host with its address, such as db:10.0.0.7.");
            return text;
        }
    }

    private static EngineSettings AddDevices(ComposeReader reader, EngineSettings settings, ComposeNode value)
    {
        List<DeviceMapping> devices = [.. reader.ReadItems(value, "devices").Select(node => node.IsScalar ? node.Text.Split(':') : [node.Find("source")?.Text ?? "", node.Find("target")?.Text ?? "", node.Find("permissions")?.Text ?? ""])
            .Select(parts => new DeviceMapping
            {
                PathOnHost = parts[0],
                PathInContainer = parts.ElementAtOrDefault(1) is { Length: > 0 } target ? target : parts[0],
                CgroupPermissions = parts.ElementAtOrDefault(2) is { Length: > 0 } permissions ? permissions : "rwm",
            })];
        return settings.With(Options("device", devices.Select(device => $"{device.PathOnHost}:{device.PathInContainer}:{device.CgroupPermissions}")), parameters => parameters.HostConfig!.Devices = devices);
    }

    private static EngineSettings AddLimits(ComposeReader reader, EngineSettings settings, ComposeNode value)
    {
        var limits = new List<Ulimit>();
        foreach (var (name, node, limit) in reader.ReadEntries(value, "ulimits"))
        {
            if (limit.Kind == ComposeKind.Mapping && (limit.Find("soft") is null || limit.Find("hard") is null))
            {
                reader.AddProblem(node, $"the limit {name} needs both soft and hard, or a single number.");
                continue;
            }

            limits.Add(new Ulimit { Name = name, Soft = reader.ReadInteger(limit.Find("soft") ?? limit), Hard = reader.ReadInteger(limit.Find("hard") ?? limit) });
        }

        return settings.With(
            Options("ulimit", limits.Select(limit => $"{limit.Name}={limit.Soft}:{limit.Hard}")),
            parameters => parameters.HostConfig!.Ulimits = [.. (parameters.HostConfig.Ulimits ?? []).Where(known => limits.TrueForAll(limit => limit.Name != known.Name)), .. limits]);
    }

    /// <summary>Asks for all of them, or for the number that the file names.</summary>
    private static EngineSettings AddGpus(EngineSettings settings, ComposeNode value)
    {
        List<DeviceRequest> requests = value.IsScalar
            ? [new DeviceRequest { Count = -1, Capabilities = [["gpu"]] }]
            : [.. value.Items.Select(node => new DeviceRequest
            {
                Driver = node.Find("driver")?.Text!,
                Count = node.Find("device_ids") is not null ? 0 : long.TryParse(node.Find("count")?.Text, out var count) ? count : -1,
                DeviceIDs = node.Find("device_ids")?.Items.Select(id => id.Text).ToList()!,
                Capabilities = [node.Find("capabilities")?.Items.Select(capability => capability.Text).ToList() ?? ["gpu"]],
            })];
        return settings.With("--gpus all", parameters => parameters.HostConfig!.DeviceRequests = requests);
    }

    private static EngineSettings AddVolumesFrom(ComposeReader reader, EngineSettings settings, ComposeNode value)
    {
        List<(string Peer, string Mode)> sources = [.. reader.ReadStrings(value, "volumes_from").Select(SplitSource)];
        return settings.With(
            Options("volumes-from", sources.Select(source => source.Peer.Split(':')[^1] + source.Mode)),
            (parameters, getContainerId) => parameters.HostConfig!.VolumesFrom =
                [.. parameters.HostConfig.VolumesFrom ?? [], .. sources.Select(source => getContainerId(source.Peer) + source.Mode)]);
    }

    /// <summary>
    /// Returns the services and containers with which a service shares something, as <c>service:NAME</c> or <c>container:NAME</c>.
    /// </summary>
    internal static IEnumerable<string> GetPeers(string key, ComposeNode value) => key switch
    {
        "volumes_from" => value.Items.Select(item => SplitSource(item.Text).Peer),
        "network_mode" or "ipc" or "pid" when value.Text.Split(':', 2) is ["service" or "container", _] => [value.Text],
        _ => [],
    };

    /// <summary>Splits <c>NAME:ro</c> or <c>container:NAME:ro</c>.</summary>
    private static (string Peer, string Mode) SplitSource(string text) => text.Split(':') switch
    {
        ["container", var name, .. var mode] => ($"container:{name}", string.Concat(mode.Select(part => $":{part}"))),
        [var name, .. var mode] => ($"service:{name}", string.Concat(mode.Select(part => $":{part}"))),
        _ => (text, ""),
    };
}
