using System.Collections;
using Armadillo.Testing.CallbackServers;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Network;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Specs;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Plans;

/// <summary>Turns a spec into a plan.</summary>
/// <remarks>
/// <para>
/// It leases ports, creates directories and asks executables for their options. It starts only the servers of callbacks.
/// </para>
/// <para>
/// The server of a callback starts during planning, because other command lines contain its values. It then acts as a process without an
/// ID. Like an existing server, it has an upstream: the address behind its links, which may change while they keep their ports.
/// </para>
/// </remarks>
internal sealed class TopologyPlanner(
    PortLeases ports,
    WorkspaceRoot workspaces,
    IOptions<ArmadilloOptions> options,
    IServiceProvider services,
    ProgramAnswers programAnswers,
    CallbackServerRemovals removals)
{
    private readonly InstanceAllocator _allocator = new(ports);

    /// <summary>Leases a port for something that belongs to a topology and is no instance.</summary>
    public PortLease LeasePort() => ports.LeaseAny();

    /// <exception cref="SpecException">The spec has problems.</exception>
    /// <param name="spec">The spec.</param>
    /// <param name="startDeadline">Starts the time in which the callbacks of the spec must return; not before its images have been pulled.</param>
    /// <param name="cancellationToken">Cancels the planning; nothing remains.</param>
    /// <param name="earlier">The servers when they run already. Then nothing is prepared, and a plan that fails leaves their directory. Default: none.</param>
    public async Task<TopologyPlan> PlanAsync(TopologySpec spec, Func<Deadline> startDeadline, CancellationToken cancellationToken, EarlierServers? earlier = null)
    {
        spec = ReferenceGraph.AddDependencies(options.Value.Lifecycle.ApplyTo(spec));
        TopologySpecValidator.Validate(spec);
        var programs = LocatePrograms(spec);
        await CheckEngineForFallbackAsync(spec, cancellationToken).ConfigureAwait(false);
        await PullImagesWithQuestionsAsync(spec, cancellationToken).ConfigureAwait(false);
        var workspace = earlier?.Workspace ?? workspaces.Create(spec.Name);
        var leases = new List<PortLease>();
        var callbacks = new SpecCallbacks(spec.Name, startDeadline(), cancellationToken);
        try
        {
            if (earlier is null && spec.Prepare is { } prepare)
            {
                await callbacks.RunAsync($"Prepare of topology '{spec.Name}'", token => prepare(workspace.Directory, token)).ConfigureAwait(false);
            }

            var hasHostNetwork = await IsHostNetworkLocalAsync(spec.Instances).ConfigureAwait(false);
            var allocations = earlier is not null
                ? _allocator.Resume(spec, earlier, leases, hasHostNetwork)
                : _allocator.Allocate(spec, spec.Instances, workspace, leases, hasHostNetwork);
            for (var index = 0; index < allocations.Count; index++)
            {
                allocations[index] = Complete(allocations[index], spec.Instances[index], allocations.Take(index), workspace);
            }

            await StartCallbackServersAsync(spec, allocations, workspace, callbacks).ConfigureAwait(false);
            var plans = new InstancePlan[allocations.Count];
            foreach (var index in DependencyGraph.GetPlanningOrder(spec))
            {
                // A copy, because the spec may keep the context.
                var context = CreateContext(spec, allocations[index], [.. allocations], workspace);
                plans[index] = await PlanInstanceAsync(spec.Instances[index], context, programs, callbacks, isRunning: earlier is not null).ConfigureAwait(false);
                allocations[index] = plans[index].Allocation;
            }

            ReferenceGraph.VerifyAddresses(spec, allocations);
            return new TopologyPlan(spec, workspace, plans, leases) { IsContinued = earlier is not null };
        }
        catch (Exception e)
        {
            leases.ForEach(lease => lease.Dispose());
            await callbacks.ReleaseLeasesAsync().ConfigureAwait(false);
            if (earlier is null)
            {
                if (e.Message.Contains(workspace.Directory, StringComparison.Ordinal))
                {
                    workspace.Keep("the preparation failed");
                }

                // The cause of the failure matters more. A later run deletes the rest.
                FileErrors.Ignore(() => workspace.DeleteUnlessKept());
            }

            throw;
        }
    }

    /// <summary>Plans the last instance of the spec; the others have been planned before.</summary>
    /// <exception cref="SpecException">The spec has problems.</exception>
    public async Task<(InstancePlan Plan, IReadOnlyList<PortLease> Leases)> PlanAddedInstanceAsync(
        TopologySpec spec, IReadOnlyList<InstanceAllocation> others, Workspace workspace, Deadline deadline, CancellationToken cancellationToken)
    {
        // What the others referred to at their start may have been removed.
        var running = spec.Instances.SkipLast(1).Select(other => other with { References = [] });
        spec = spec with { Instances = [.. running, spec.Instances[^1]] };
        spec = ReferenceGraph.AddDependencies(options.Value.Lifecycle.ApplyTo(spec));
        TopologySpecValidator.Validate(spec);
        var programs = LocatePrograms(spec);
        var instance = spec.Instances[^1];
        var conflicts = instance.Ports.Select(port => (port.Number, Holder: others.FirstOrDefault(other => other.Ports.Any(leased => leased.Value == port.Number)))).Where(port => port.Holder is not null).ToList();
        if (conflicts.Count > 0)
        {
            throw new SpecException($"Topology '{spec.Name}'", [.. conflicts.Select(port => $"Port {port.Number} of '{instance.Name}' is in use by '{port.Holder!.Name}'. Remove that instance first, or choose another port.")]);
        }

        var leases = new List<PortLease>();
        var callbacks = new SpecCallbacks(spec.Name, deadline, cancellationToken);
        try
        {
            var allocation = _allocator.Allocate(spec, [instance], workspace, leases, await IsHostNetworkLocalAsync([instance]).ConfigureAwait(false))[0];
            allocation = Complete(allocation, instance, others, workspace);
            SharedNetwork.SkipIfUnpublished(instance, allocation, others);
            var context = CreateContext(spec, allocation, [.. others, allocation], workspace);
            return (await PlanInstanceAsync(instance, context, programs, callbacks).ConfigureAwait(false), leases);
        }
        catch
        {
            leases.ForEach(lease => lease.Dispose());
            await callbacks.ReleaseLeasesAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Adds what placeholders need to know about an instance before it is planned.</summary>
    private InstanceAllocation Complete(
        InstanceAllocation instance, InstanceSpec spec, IEnumerable<InstanceAllocation> earlier, Workspace workspace) =>
        instance with
        {
            Paths = spec.Container is { } container && options.Value.Containers.HasSeparatePaths
                ? ContainerPlanner.CreatePaths(container, workspace.Directory)
                : ContainerPaths.Same,
            Scheme = spec.Scheme,
            Index = earlier.Where(other => other.Role == spec.Role).Select(other => other.Index).DefaultIfEmpty().Max() + 1,
        };

    /// <summary>Nobody has asked for a default or fallback image, so a missing engine is reported with the reason for it.</summary>
    private async Task CheckEngineForFallbackAsync(TopologySpec spec, CancellationToken cancellationToken)
    {
        foreach (var instance in spec.Instances.Where(instance => instance is { Container: not null, InstallationAdvice: not null }))
        {
            try
            {
                // Without images, this only connects. The start pulls them, and shows its progress.
                await services.GetRequiredService<IContainerEngine>().EnsureImagesAsync([], static _ => { }, cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (ProcessLaunchException e)
            {
                throw new SpecException($"Topology '{spec.Name}'", [$"{instance.InstallationAdvice} {e.Message}"], e);
            }
        }
    }

    /// <summary>Images are usually pulled by the start, but a program can only be asked when its image is there.</summary>
    private async Task PullImagesWithQuestionsAsync(TopologySpec spec, CancellationToken cancellationToken)
    {
        var containers = spec.Instances.Where(instance => instance.Container is not null && instance.Questions([]).Count > 0).Select(instance => instance.Container!).ToList();
        if (containers.Count > 0)
        {
            try
            {
                await services.GetRequiredService<IContainerEngine>().EnsureImagesAsync(containers, static _ => { }, cancellationToken).ConfigureAwait(false);
            }
            catch (ProcessLaunchException e)
            {
                throw new SpecException($"Topology '{spec.Name}'", [e.Message], e);
            }
        }
    }

    private async Task<InstancePlan> PlanInstanceAsync(InstanceSpec instance, PlanContext context, Dictionary<string, string> programs, SpecCallbacks callbacks, bool isRunning = false)
    {
        context = context with
        {
            Answers = await callbacks.RunAsync($"The question to the program of '{instance.Name}'", token => programAnswers.AskAsync(instance, context.Self, token)).ConfigureAwait(false),
        };
        var linkedContext = context;
        context = SharedNetwork.GetView(linkedContext);
        if (!isRunning && instance.Prepare is { } prepare)
        {
            var imageId = instance.Container is { } container ? await services.GetRequiredService<IContainerEngine>().GetImageIdAsync(container.Image).ConfigureAwait(false) : null;
            var prepareContext = context with { Self = context.Self with { ImageId = imageId } };
            await callbacks.RunAsync($"Prepare of '{instance.Name}'", token => prepare(prepareContext, token)).ConfigureAwait(false);
        }

        var plan = new InstancePlan
        {
            Spec = instance,
            Allocation = linkedContext.Self,
            Product = instance.DescribeProduct?.Invoke(context),
            HeldLease = await AcquireLeaseAsync(instance, context, callbacks).ConfigureAwait(false),
            Program = instance is { IsLaunched: true, Container: null } ? programs[instance.Program] : instance.Program,
            Arguments = await callbacks.RunAsync($"Arguments of '{instance.Name}'", () => instance.Arguments(context).ToList()).ConfigureAwait(false),
            Environment = await callbacks.RunAsync($"Environment of '{instance.Name}'", () => BuildEnvironment(instance, context)).ConfigureAwait(false),
        };
        if (!instance.IsLaunched && context.Self.Ports.Count > 0)
        {
            return await callbacks.RunAsync($"Access of '{instance.Name}'", token => UpstreamPlanner.AddUpstreamAsync(plan, context, token))
                .ConfigureAwait(false);
        }

        var self = linkedContext.Self;
        plan = plan with { Access = await DescribeAccessAsync(plan.Endpoint, self.Ports, context).ConfigureAwait(false) };
        var peerAccess = plan.Access;
        if (!ReferenceEquals(self.ClientPorts, self.Ports))
        {
            peerAccess = await DescribeAccessAsync(plan.PeerLinkEndpoint, self.PeerPorts, linkedContext).ConfigureAwait(false);
            var clientAccess = await DescribeAccessAsync(plan.ClientEndpoint, self.ClientPorts, context).ConfigureAwait(false);
            plan = plan with { Access = clientAccess, DirectAccess = plan.Access };
        }

        plan = plan with { Allocation = self with { Access = peerAccess, DirectAccess = plan.DirectAccess } };
        return ContainerPlanner.AddContainer(plan, context.Instances, context.Directory);

        Task<IReadOnlyDictionary<string, string>> DescribeAccessAsync(
            Uri? endpoint, IReadOnlyList<KeyValuePair<string, int>> ports, PlanContext view) =>
            callbacks.RunAsync($"Access of '{instance.Name}'", () => ServerAccess.Describe(plan, endpoint, ports, view));
    }

    /// <summary>Starts them in parallel, each after those that it depends on.</summary>
    private async Task StartCallbackServersAsync(
        TopologySpec spec, List<InstanceAllocation> allocations, Workspace workspace, SpecCallbacks callbacks)
    {
        var servers = spec.Instances.Where(instance => instance.IsStartedByCallback).ToList();
        foreach (var server in servers)
        {
            var dependencies = DependencyGraph.GetDependencies(spec, server);
            if (spec.Instances.Except(servers).FirstOrDefault(other => dependencies.Contains(other.Name)) is { } launched)
            {
                var problem = $"'{server.Name}' cannot depend on '{launched.Name}': the servers of callbacks start before all others.";
                throw new SpecException($"Topology '{spec.Name}'", [problem]);
            }
        }

        foreach (var level in servers.GroupBy(server => DependencyGraph.GetDependencies(spec, server).Count).OrderBy(level => level.Key))
        {
            await Task.WhenAll(level.Select(server => AcquireLeaseAsync(server, GetContext(server), callbacks))).ConfigureAwait(false);
        }

        PlanContext GetContext(InstanceSpec server) =>
            CreateContext(spec, allocations.First(allocation => allocation.Name == server.Name), [.. allocations], workspace);
    }

    private static PlanContext CreateContext(
        TopologySpec spec, InstanceAllocation self, IReadOnlyList<InstanceAllocation> instances, Workspace workspace) =>
        new(self, instances, workspace.Directory) { Parts = spec.Parts, ObservesConnections = spec.ObservesConnections };

    private async Task<HeldLease?> AcquireLeaseAsync(InstanceSpec instance, PlanContext context, SpecCallbacks callbacks)
    {
        if (callbacks.FindLease(instance.Name) is { } acquired)
        {
            return acquired;
        }

        var held = await callbacks.AcquireLeaseAsync(instance, context, services.GetRequiredService<TimeProvider>()).ConfigureAwait(false);
        if (held?.Lease is CallbackServer server)
        {
            await callbacks.RunAsync($"The reset of '{instance.Name}'", token => removals.AddAsync(server, token)).ConfigureAwait(false);
        }

        return held;
    }

    /// <summary>Connects to the engine only when the answer matters.</summary>
    /// <exception cref="SpecException">The spec has containers, but the package for them is not referenced.</exception>
    private async Task<bool> IsHostNetworkLocalAsync(IReadOnlyList<InstanceSpec> instances)
    {
        if (instances.FirstOrDefault(instance => instance.Container is not null) is not { } containerInstance)
        {
            return true;
        }

        IContainerEngine engine;
        try
        {
            engine = services.GetRequiredService<IContainerEngine>();
        }
        catch (ProcessLaunchException e)
        {
            throw new SpecException($"Instance '{containerInstance.Name}'", [e.Message], e);
        }

        return instances.All(instance => instance.Container is not { Network: ContainerNetwork.Automatic, Ports.Count: 0 })
            || await engine.IsHostNetworkLocalAsync().ConfigureAwait(false);
    }

    private static Dictionary<string, string> LocatePrograms(TopologySpec spec)
    {
        var programs = new Dictionary<string, string>(StringComparer.Ordinal);
        var problems = new List<string>();
        var processes = spec.Instances.Where(instance => instance is { IsLaunched: true, Container: null }).ToList();
        foreach (var program in processes.Select(instance => instance.Program).Distinct(StringComparer.Ordinal))
        {
            var instanceNames = string.Join(", ", processes.Where(i => i.Program == program).Select(i => i.Name));
            if (ProgramLocator.Find(program) is not { } path)
            {
                var advice = processes.Find(instance => instance.Program == program)!.InstallationAdvice
                    ?? "Give the path of an existing file, or a name that is on PATH.";
                problems.Add($"The program '{program}' of {instanceNames} was not found. {advice}");
            }
            else if (!SearchPath.IsExecutable(path))
            {
                problems.Add($"The program '{path}' of {instanceNames} is not executable. Give another file, or make it executable with chmod +x.");
            }
            else
            {
                programs[program] = path;
            }
        }

        return problems.Count == 0 ? programs : throw new SpecException($"Topology '{spec.Name}'", problems);
    }

    private static Dictionary<string, string> BuildEnvironment(InstanceSpec instance, PlanContext context)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        if (instance.InheritEnvironment && instance.Container is null)
        {
            foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables())
            {
                variables[(string)variable.Key] = (string?)variable.Value ?? "";
            }
        }

        foreach (var name in instance.WithheldVariables)
        {
            variables.Remove(name);
        }

        if (instance.Container is null)
        {
            foreach (var name in HostPlatform.TemporaryDirectoryVariables)
            {
                variables[name] = context.Self.Directories.Temporary;
            }
        }

        foreach (var (name, value) in instance.Environment(context))
        {
            variables[name] = value;
        }

        return variables;
    }
}
