using Armadillo.FailurePoints;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Links;
using Armadillo.Testing.Plans;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Instances;

/// <summary>Connects the failure points of an instance to its process.</summary>
internal sealed class InstanceFailurePoints : IRequestTarget
{
    private const string HooksVariable = "DOTNET_STARTUP_HOOKS";

    private readonly InstanceParts _parts;

    public InstanceFailurePoints(InstanceParts parts)
    {
        _parts = parts;
        Set = new FailurePointSet(this, new RequestScope([this], database: null));
    }

    public FailurePointSet Set { get; }

    public string Name => _parts.Name;

    public object? CurrentRun => _parts.Run is { Process.Exited.IsCompleted: false } run ? run : null;

    public bool IsSuspended => _parts.State == InstanceState.Suspended;

    public string Advice => _parts.Plan.Spec.ObservesActivities ? "" : "Its activities are failure points only with ObserveActivities.";

    /// <summary>Where the last launch asks the test host; null without failure points.</summary>
    public int? ListenerPort { get; private set; }

    public TimeProvider Time => _parts.Host.Time;

    public RequestFailurePoints RequestPoints => _parts.Host.RequestPoints;

    public SecretMask Secrets => _parts.Host.Secrets;

    public bool HasProtocol => _parts.Plan.Spec.CreateProtocol is not null;

    public string AdviceOnBypass => _parts.Plan.Spec.AllowsClientLink && !_parts.Plan.Allocation.HasClientLink
        ? "Only the library's own clients can hit this point. For a driver or an application, put [ObserveConnections] on the test class."
        : "";

    /// <summary>Returns the listener for the next launch; null when the instance has no failure points.</summary>
    public FailurePointListener? Listen()
    {
        var listener = _parts.Plan.Spec.HasFailurePoints ? new FailurePointListener() : null;
        ListenerPort = listener?.Port;
        return listener;
    }

    /// <summary>Returns the environment of a launch with what activates the failure points and the startup hook.</summary>
    public IReadOnlyDictionary<string, string> Activate(IReadOnlyDictionary<string, string> environment, FailurePointListener? listener)
    {
        var spec = _parts.Plan.Spec;
        if (listener is null && !spec.RefusesForeignServers)
        {
            return environment;
        }

        var variables = new Dictionary<string, string>(environment, StringComparer.Ordinal);
        foreach (var (name, value) in listener?.Variables ?? [])
        {
            variables[name] = value;
        }

        if (spec.ObservesActivities)
        {
            variables[TestHostClient.ActivitiesVariable] = "true";
        }

        if (spec.ObservesActivities || spec.RefusesForeignServers)
        {
            var hook = StartupHookFile.Unpack(_parts.Plan.Allocation.Directories.Root);
            var others = variables.GetValueOrDefault(HooksVariable);
            variables[HooksVariable] = string.IsNullOrEmpty(others) ? hook : others + Path.PathSeparator + hook;
        }

        return variables;
    }

    public void CheckAccess() => _parts.Host.Use.ThrowIfShared(
        $"A failure point of {Name}", "If the test has a database of its own, use the FailurePoints of that database. Otherwise: ");

    public void Check(Fail fail)
    {
        CheckAccess();
        if (!_parts.Plan.Spec.HasFailurePoints)
        {
            throw new InvalidOperationException($"{Name} has no failure points of this kind. They need a .NET application in an "
                + "ApplicationSpec that references Armadillo.FailurePoints, or has ObserveActivities in its spec.");
        }

        _parts.Host.Use.OnFailurePointSet?.Invoke();
    }

    /// <summary>Not as an operation of the instance: a start that waits for readiness is one, and would hold it up.</summary>
    public Task CrashAsync()
    {
        var run = _parts.Run!;
        run.IsKillRequested = true;
        return _parts.Stop.KillAsync(run, CancellationToken.None);
    }

    /// <summary>Returns the links through which tests reach it, in the order of its ports; null when it takes no part in links.</summary>
    public List<LinkTarget>? FindLinksOfTests() => RequestPoints.Links?.Callers.Endpoints
        .FirstOrDefault(endpoint => endpoint.Name == Name)?.Targets.Where(target => target.IsForTests).ToList();

    public LinkTarget GetLink()
    {
        _parts.Host.SkipIfClientsAreUnseen(_parts.Instance, new RequestWatch("A failure point", CoversAllServers: false));
        _parts.Host.OpenClientLink(_parts.Instance);
        var links = FindLinksOfTests();
        if (links is null or [{ IsObserved: false }, ..])
        {
            if (_parts.Instance.Endpoint?.Scheme == Uri.UriSchemeHttps)
            {
                throw new InvalidOperationException(
                    $"No failure point can select the requests to {Name}, because TLS encrypts them. Use a fixture without TLS.");
            }

            throw new InvalidOperationException(
                $"The requests to {Name} are not observed, so no failure point can select them. Put [ObserveConnections] on the class of "
                + "the fixture, on the test class or on the assembly.");
        }

        return links is [var first, ..]
            ? first
            : throw new InvalidOperationException(
                $"No failure point can select the requests to {Name}, because {_parts.Plan.Upstream?.Obstacle ?? "it has no TCP port"}.");
    }

    public async Task PrepareAsync(ServerError error, CancellationToken cancellationToken)
    {
        if (_parts.Instance.Endpoint is not { } address)
        {
            return;
        }

        if (FindSuccessor()?.Address is { } moved)
        {
            address = new Uri($"{address.Scheme}://{moved}");
        }

        var links = RequestPoints.Links!.Callers.Endpoints.First(endpoint => endpoint.Name == Name).Targets;
        foreach (var protocol in links.Select(link => link.Protocol).OfType<IWireProtocol>().Distinct())
        {
            await error.PrepareAsync(protocol, address, _parts.Instance.Access, cancellationToken).ConfigureAwait(false);
        }
    }

    public void CheckCrash()
    {
        ThrowIfMoved();
        _parts.ThrowIfExternal("a crash");
        _parts.Plan.CallbackServer?.Require("killed", nameof(StartedServer.Kill));
    }

    public async Task CrashWithReportAsync(string cause)
    {
        ThrowIfMoved();
        var run = _parts.Run!;
        run.InjectedCrash ??= cause;
        run.IsKillRequested = true;
        _parts.Plan.CallbackServer?.RequestKill();
        await run.Process.KillTreeAsync(CancellationToken.None).ConfigureAwait(false);
        await run.ExitHandled.Task.ConfigureAwait(false);
    }

    public void Note(string text) => _parts.Note(text);

    public Deadline GetDeadline(TimeSpan timeout) => _parts.Host.Deadlines.Within(timeout);

    private LinkTarget? FindSuccessor() =>
        FindLinksOfTests() is [var link, ..] ? RequestPoints.Links!.Faults.FirstOrDefault(fault => fault.Moves(link))?.Successor : null;

    private void ThrowIfMoved()
    {
        if (FindSuccessor() is { Server: var successor })
        {
            throw new NotSupportedException(
                $"{Name} has failed over to {successor}, which its points cannot crash. Pause the request, and kill {successor}.");
        }
    }
}
