using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Compose;

/// <summary>Turns the files of a project into a topology.</summary>
internal static class ComposeTopology
{
    /// <exception cref="SpecException">The files are invalid or use unsupported keys.</exception>
    internal static TopologySpec Read(
        IReadOnlyList<string> files, ComposeVariables variables, ComposeProblems problems, IReadOnlyList<string> profiles, ComposeSpec spec)
    {
        var project = ComposeProject.Load(files, variables, problems);
        var reader = new ComposeReader(problems, spec.IgnoredKeys);
        var root = project.Root;
        foreach (var (key, keyNode, value) in reader.ReadEntries(root, "a compose file"))
        {
            switch (key)
            {
                case "name" or "version": _ = reader.ReadString(value, key); break;
                case "services" or "volumes" or "networks" or "secrets" or "configs": break;
                default: reader.AddUnsupportedKey(keyNode, "the file"); break;
            }
        }

        var drivers = new Dictionary<string, Driver>(StringComparer.Ordinal);
        var volumes = ReadVolumes(reader, root, drivers);
        var scope = new ComposeScope(reader, new ComposeFiles(reader, root), volumes, drivers, ReadNetworks(reader, root), spec.KeepPorts)
        {
            Profiles = profiles,
        };
        List<ComposeService> services = [.. (root.Find("services") is { } content ? reader.ReadNamedEntries(content, "services") : []).Select(service => new ComposeService(scope, service.Key, service.KeyNode, service.Value))];
        if (services.Count == 0)
        {
            reader.AddProblem(root, "there are no services.");
        }

        var enabledServices = services.FindAll(service => service.IsEnabled);
        foreach (var service in enabledServices)
        {
            service.ResolveDependencies(enabledServices, services);
        }

        var addresses = enabledServices.Select(service => service.Addresses).OfType<IReadOnlyList<IPAMConfig>>().Distinct().ToList();
        if (addresses.Count > 1)
        {
            reader.AddProblem(root.Find("networks") ?? root, "services have addresses of their own in more than one network; the topology has a single one.");
        }

        var copiedPaths = enabledServices.SelectMany(service => service.ListWritablePaths()).ToHashSet();
        foreach (var given in spec.WritableHostPaths)
        {
            var path = Path.TrimEndingDirectorySeparator(ComposeText.GetFullPath(given, Path.GetDirectoryName(files[0])!));
            copiedPaths.Remove(path);
            if (!services.Exists(service => service.ListWritablePaths().Contains(path)))
            {
                reader.AddProblem(root, $"{nameof(ComposeSpec.WritableHostPaths)} has '{path}', which no service mounts for writing.");
            }
        }

        problems.ThrowIfAny();
        var conditions = enabledServices.SelectMany(service => service.DependsOn).ToLookup(dependency => dependency.Name, dependency => dependency.Condition, StringComparer.Ordinal);

        // Many engines cannot do IPv6, so it is only asked for when a service has such an address.
        var usesV6 = enabledServices.Exists(service => service.HasAddressV6);
        List<IPAMConfig> usedAddresses = [.. (addresses.FirstOrDefault() ?? []).Where(config => usesV6 || !IsV6(config.Subnet!))];
        var instances = enabledServices
            .SelectMany(service => service.ToInstanceSpecs(project.Name, usedAddresses, conditions[service.Name].ToHashSet(), copiedPaths))
            .ToList();
        return new TopologySpec
        {
            Name = project.Name,
            Instances = instances,
            StartTimeout = instances.Aggregate(TimeSpan.Zero, static (sum, instance) => sum + instance.StartTimeout),
        };
    }

    internal static bool IsV6(string address) => address.Contains(':', StringComparison.Ordinal);

    /// <summary>
    /// Returns the volumes by name: an empty text, or the directory that one stands for. Those that need a driver are added to the drivers.
    /// </summary>
    private static Dictionary<string, string> ReadVolumes(ComposeReader reader, ComposeNode root, Dictionary<string, Driver> drivers)
    {
        var volumes = new Dictionary<string, string>(StringComparer.Ordinal);
        if (root.Find("volumes") is { } content)
        {
            foreach (var (name, _, definition) in reader.ReadNamedEntries(content, "volumes"))
            {
                volumes[name] = "";
                var driver = new Driver { Name = "local" };
                foreach (var (key, keyNode, value) in reader.ReadEntries(definition, $"volume '{name}'"))
                {
                    switch (key)
                    {
                        case "name" or "labels" or "external": break;
                        case "driver" when value.Text is "local" or "default" or "": break;
                        case "driver" or "driver_opts" when reader.IsIgnored(key) || reader.IsIgnored(value.Text): break;
                        case "driver": driver.Name = reader.ReadString(value, key); break;
                        case "driver_opts" when value.Find("device") is { } device && value.Find("o")?.Text.Contains(
                            "bind", StringComparison.Ordinal) == true:
                            volumes[name] = reader.ReadPath(device); break;

                        // A new volume of the engine is as good as one in memory.
                        case "driver_opts" when value.IsNull || value.Entries.Count == 0 || value.Find("type")?.Text == "tmpfs": break;
                        case "driver_opts": driver.Options = reader.ReadLabels(value, key); break;
                        default: reader.AddUnsupportedKey(keyNode, $"volume '{name}'"); break;
                    }
                }

                if (driver is not { Name: "local", Options: null })
                {
                    drivers[name] = driver;
                }
            }
        }

        return volumes;
    }

    /// <summary>Returns the networks by name, with their addresses. The topology has one for all services, so what else they say does not matter.</summary>
    private static Dictionary<string, IReadOnlyList<IPAMConfig>> ReadNetworks(ComposeReader reader, ComposeNode root) =>
        (root.Find("networks") is { } content ? reader.ReadNamedEntries(content, "networks") : []).ToDictionary(network => network.Key, network => ReadAddresses(network.Value), StringComparer.Ordinal);

    private static IReadOnlyList<IPAMConfig> ReadAddresses(ComposeNode network) =>
    [
        .. from config in network.Find("ipam")?.Find("config")?.Items ?? []
           where config.Find("subnet") is { Text.Length: > 0 }
           select new IPAMConfig
           {
               Subnet = config.Find("subnet")!.Text,
               Gateway = config.Find("gateway")?.Text!,
               IPRange = config.Find("ip_range")?.Text!,
           },
    ];
}
