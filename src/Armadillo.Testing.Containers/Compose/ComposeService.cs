using Armadillo.Testing.Containers.Engines;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Compose;

/// <summary>One service of a compose file.</summary>
internal sealed class ComposeService
{
    /// <summary>Compose waits for a job as long as it takes, for example to migrate a database.</summary>
    private static readonly TimeSpan JobTimeout = TimeSpan.FromMinutes(10);

    private readonly ComposeScope _scope;
    private readonly ComposeReader _reader;
    private readonly Dictionary<string, string> _environment = new(StringComparer.Ordinal);
    private readonly ComposePorts _ports;
    private readonly ComposeDependencies _dependencies;
    private readonly List<ContainerMount> _mounts = [];
    private readonly ComposeNetworks _networks;
    private readonly List<(string Reference, ComposeNode Node)> _peers = [];
    private readonly ComposeNode _node;
    private ContainerSpec _container = new("");
    private EngineSettings _settings = new() { CreatesMountedDirectories = true };

    /// <summary>Null for that of the image; empty for none.</summary>
    private IReadOnlyList<string>? _entryPoint;
    private IReadOnlyList<string> _command = [];
    private HealthSpec? _health;
    private StopSpec _stop = new() { GracePeriod = TimeSpan.FromSeconds(10), CleanExitCodes = [0, 143], IsSignalExitClean = true };
    private RestartPolicy _restart = RestartPolicy.Never;
    private bool _restartsAlways;
    private ProcessLimits _limits = ProcessLimits.None;
    private string? _workingDirectory;

    internal ComposeService(ComposeScope scope, string name, ComposeNode nameNode, ComposeNode content)
    {
        (_scope, _reader, _node, Name) = (scope, scope.Reader, nameNode, name);
        _ports = new ComposePorts(_reader, scope.KeepPorts);
        _dependencies = new ComposeDependencies(_reader, name);
        _networks = new ComposeNetworks(scope, name, _dependencies);
        if (content.Kind != ComposeKind.Mapping)
        {
            _reader.AddProblem(content, $"service '{name}' must be a mapping.");
            return;
        }

        Profiles = content.Find("profiles") is { IsNull: false } profiles ? _reader.ReadStrings(profiles, "profiles") : [];

        // Files are read first, so that environment and labels override them.
        foreach (var (key, node, value) in _reader.ReadEntries(content, $"service '{name}'").OrderBy(entry => entry.Key is not ("env_file" or "label_file")))
        {
            Read(key, node, value);
        }

        if (content.Find("provider") is not null)
        {
            // Without its provider, which starts it, there is no such service.
            Replicas = 0;
        }
        else if (_container is { Image: "", Build: null })
        {
            _reader.AddProblem(nameNode, $"service '{name}' has neither image nor build.");
        }

        if (_entryPoint is { Count: 0 } && _command.Count == 0)
        {
            _reader.AddProblem(nameNode, $"service '{name}' has an empty entrypoint, so it needs a command.");
        }
    }

    internal string Name { get; }

    internal IReadOnlyList<string> Profiles { get; } = [];

    internal bool IsEnabled => Profiles.Count == 0 || _scope.Profiles.Contains("*") || Profiles.Intersect(_scope.Profiles).Any();

    /// <summary>Number of containers.</summary>
    internal int Replicas { get; private set; } = 1;

    internal IEnumerable<Dependency> DependsOn => _dependencies.All;

    /// <summary>The addresses of the network in which it has one of its own.</summary>
    internal IReadOnlyList<IPAMConfig>? Addresses => _networks.Addresses;

    /// <summary>Whether it has an address of IPv6.</summary>
    internal bool HasAddressV6 => _networks.HasAddressV6;

    internal void ResolveDependencies(IReadOnlyCollection<ComposeService> enabledServices, IReadOnlyCollection<ComposeService> allServices)
    {
        // It shares something with these, so they must be there first. A container may belong to a service of this file.
        foreach (var (reference, node) in _peers)
        {
            if (reference.Split(':', 2) is var parts && (parts[0] == "service" ? parts[1] : FindService(parts[1])) is { } service)
            {
                _dependencies.Add(service, node);
            }
        }

        _networks.ResolveExternalLinks(FindService);
        _dependencies.Resolve(enabledServices, allServices);
        foreach (var (service, alias) in _networks.Links.Where(link => link.Service != link.Alias))
        {
            enabledServices.FirstOrDefault(other => other.Name == service)?._networks.AddAlias(alias);
        }

        string? FindService(string container) =>
            enabledServices.FirstOrDefault(other => other != this && other._networks.Aliases.Contains(container))?.Name;
    }

    /// <summary>Returns the paths of this machine that it mounts without <c>ro</c>.</summary>
    internal IEnumerable<string> ListWritablePaths() =>
        _mounts.Where(mount => !mount.IsReadOnly).Select(GetSource).Where(Path.IsPathRooted);

    /// <summary>Returns the instances, one for each replica. The first has the name of the service.</summary>
    /// <param name="project">Name of the project, used in the name of a built image that has none.</param>
    /// <param name="addresses">The addresses of the topology's network; none for any.</param>
    /// <param name="conditions">What other services wait for.</param>
    /// <param name="copiedPaths">The paths of this machine whose mounts get a copy.</param>
    internal IEnumerable<InstanceSpec> ToInstanceSpecs(
        string project, IReadOnlyList<IPAMConfig> addresses, IReadOnlySet<DependencyCondition> conditions, IReadOnlySet<string> copiedPaths)
    {
        var runsToCompletion = conditions.Contains(DependencyCondition.Completed);
        var health = _health ?? (conditions.Contains(DependencyCondition.Healthy) ? ComposeHealth.OfImage : null);
        var (program, arguments) = _entryPoint is not null && _entryPoint.Concat(_command).ToList() is [var first, .. var rest] ? (first, rest) : ("", _command);
        var network = _networks.IsHost ? ContainerNetwork.Host : ContainerNetwork.Topology;
        for (var number = 1; number <= Replicas; number++)
        {
            yield return new InstanceSpec
            {
                Name = number == 1 ? Name : $"{Name}-{number}",
                Role = Name,
                Program = program,
                Arguments = _ => arguments,
                Environment = _ => _environment,
                WorkingDirectory = _workingDirectory,
                Container = _container with
                {
                    Image = _container.Image.Length > 0 ? _container.Image : ComposeText.CreateImageName(project, Name, _node.Source.Directory),
                    Network = network,
                    Ports = _networks.IsHost ? new Dictionary<string, int>() : _ports.ContainerPorts,
                    Mounts = _mounts,
                    Aliases = [.. _networks.Aliases, .. number == 1 ? Array.Empty<string>() : [Name]],
                    Settings = _networks.AddTo(_settings) with
                    {
                        Addresses = addresses,
                        VolumeDrivers = _scope.VolumeDrivers,
                        CopiedPaths = [.. _mounts.Select(GetSource).Where(copiedPaths.Contains)],
                    },
                },
                Ports = _ports.GetPortSpecs(network),
                DependsOn = [.. DependsOn],
                Readiness = runsToCompletion ? Condition.Launched : health?.Condition ?? (_ports.HasTcp ? Condition.Tcp() : Condition.Launched),
                RunsToCompletion = runsToCompletion,
                MayComplete = !_restartsAlways && !conditions.Contains(DependencyCondition.Healthy),
                MayCompleteWhenReady = !_restartsAlways,
                Health = runsToCompletion ? null : health,
                StartTimeout = runsToCompletion ? JobTimeout
                    : health is null ? ComposeRestart.SettlingTime
                    : ComposeRestart.SettlingTime + health.StartPeriod + (health.Interval * health.Retries),
                Stop = _stop,
                Restart = _restart,
                Limits = _limits,
            };
        }
    }

    private static string GetSource(ContainerMount mount) => Path.TrimEndingDirectorySeparator(mount.Source);

    private void Read(string key, ComposeNode keyNode, ComposeNode value)
    {
        _peers.AddRange(ComposeEngineKeys.GetPeers(key, value).Select(peer => (peer, value)));
        switch (key)
        {
            case "image": _container = _container with { Image = _reader.ReadString(value, key) }; break;
            case "build": _container = _container with { Build = ComposeBuild.Read(_reader, _scope.Files, Name, value) }; break;
            case "command": _command = _reader.ReadCommand(value, key) ?? []; break;
            case "entrypoint": _entryPoint = _reader.ReadCommand(value, key); break;
            case "environment": AddVariables(_reader.ReadVariables(value, key)); break;
            case "env_file" when !IsEnabled: break;
            case "env_file": AddVariables(_reader.ReadVariableFiles(value)); break;
            case "ports": _ports.Read(value); break;
            case "volumes": ReadVolumes(value); break;
            case "secrets" or "configs": ReadFiles(key, value); break;
            case "healthcheck": _health = ComposeHealth.Read(_reader, Name, value); break;
            case "depends_on": _dependencies.Read(value); break;
            case "links": _networks.ReadLinks(value); break;
            case "external_links" when !_reader.IsIgnored(key): _networks.ReadExternalLinks(value); break;
            case "profiles": break;
            case "scale": Replicas = _reader.ReadInt32(value); break;
            case "working_dir": _workingDirectory = _reader.ReadString(value, key) is { Length: > 0 } directory ? directory : null; break;
            case "user": _container = _container with { User = _reader.ReadString(value, key) is { Length: > 0 } user ? user : null }; break;
            case "labels": AddLabels(_reader.ReadLabels(value, key)); break;
            case "label_file": AddLabels(_reader.ReadVariableFiles(value)); break;
            case "container_name": _networks.AddAlias(_reader.ReadString(value, key)); break;
            case "network_mode": _networks.ReadNetworkMode(value); break;
            case "networks": _networks.ReadNetworks(value); break;
            case "restart": (_restart, _restartsAlways) = ComposeRestart.Read(_reader, value); break;
            case "stop_signal": ReadSignal(value); break;
            case "stop_grace_period": _stop = _stop with { GracePeriod = _reader.ReadDuration(value) }; break;
            case "mem_limit": _container = _container with { MemoryBytes = _reader.ReadByteCount(value) }; break;
            case "cpus": _container = _container with { Processors = _reader.ReadDouble(value) }; break;
            case "pids_limit": _container = _container with { MaxProcesses = _reader.ReadInt32(value) }; break;
            case "deploy": ReadDeploy(value); break;
            case "cap_add": _container = _container with { Capabilities = _reader.ReadStrings(value, key) }; break;
            case "tmpfs": _container = _container with { InMemoryDirectories = [.. _container.InMemoryDirectories, .. _reader.ReadOneOrMore(value, key)] }; break;
            case "shm_size": _container = _container with { SharedMemoryBytes = _reader.ReadByteCount(value) }; break;

            // The topology has its own logs, and the engine knows the ports of its images.
            case "expose" or "logging" or "attach" or "develop" or "annotations": break;
            default:
                if (key == "hostname")
                {
                    _networks.AddAlias(value.Text);
                }

                ReadEngineKey(key, keyNode, value);
                break;
        }
    }

    private void ReadEngineKey(string key, ComposeNode keyNode, ComposeNode value)
    {
        if (_reader.IsIgnored(key))
        {
            return;
        }

        if (ComposeEngineKeys.Read(_reader, _settings, key, value) is { } settings)
        {
            _settings = settings;
        }
        else
        {
            _reader.AddUnsupportedKey(keyNode, $"service '{Name}'");
        }
    }

    private void AddVariables(IEnumerable<KeyValuePair<string, string>> variables)
    {
        foreach (var (name, value) in variables)
        {
            _environment[name] = value;
        }
    }

    private void AddLabels(IEnumerable<KeyValuePair<string, string>> labels) =>
        _container = _container with { Labels = _container.Labels.Concat(labels).GroupBy(label => label.Key).ToDictionary(label => label.Key, label => label.Last().Value, StringComparer.Ordinal) };

    private void ReadVolumes(ComposeNode value)
    {
        var (mounts, inMemoryDirectories) = new ComposeMounts(_reader, _scope.Volumes).Read(Name, value);
        _mounts.AddRange(mounts);
        _container = _container with { InMemoryDirectories = [.. _container.InMemoryDirectories, .. inMemoryDirectories] };
    }

    private void ReadFiles(string kind, ComposeNode value)
    {
        foreach (var (mount, target, content) in _scope.Files.Read(kind, Name, value))
        {
            if (mount is not null)
            {
                _mounts.Add(mount);
            }
            else
            {
                _settings = _settings with { Files = _settings.Files.Append(KeyValuePair.Create(target, content)).ToDictionary() };
            }
        }
    }

    private void ReadSignal(ComposeNode value)
    {
        try
        {
            _stop = _stop with { Signal = ProcessSignal.Parse(_reader.ReadString(value, "stop_signal")) };
        }
        catch (FormatException e)
        {
            _reader.AddProblem(value, e.Message);
        }
    }

    /// <summary>Reads limits and replicas. What else it has is about updates and the machines of a cluster.</summary>
    private void ReadDeploy(ComposeNode value)
    {
        foreach (var (key, keyNode, content) in _reader.ReadEntries(value, "deploy"))
        {
            switch (key)
            {
                case "replicas": Replicas = _reader.ReadInt32(content); break;
                case "resources": ReadResources(content); break;
                case "restart_policy": ReadRestartCondition(content); break;
                case "mode" or "endpoint_mode" or "labels" or "placement" or "update_config" or "rollback_config": break;
                default: _reader.AddUnsupportedKey(keyNode, $"deploy of service '{Name}'"); break;
            }
        }
    }

    private void ReadResources(ComposeNode value)
    {
        if (value.Find("limits") is { } limits)
        {
            foreach (var (name, node, amount) in _reader.ReadEntries(limits, "limits"))
            {
                Read(name switch { "memory" => "mem_limit", "cpus" => "cpus", "pids" => "pids_limit", _ => name }, node, amount);
            }
        }

        if (value.Find("reservations")?.Find("devices") is { } devices)
        {
            ReadEngineKey("gpus", devices, devices);
        }
    }

    private void ReadRestartCondition(ComposeNode value)
    {
        if (_restart == RestartPolicy.Never && value.Find("condition")?.Text is var condition && condition != "none")
        {
            var policy = value.CreateString(condition is "on-failure" ? condition : "always");
            (_restart, _restartsAlways) = ComposeRestart.Read(_reader, policy);
        }
    }
}
