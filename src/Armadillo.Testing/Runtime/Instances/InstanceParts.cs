using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Sanitizers;

namespace Armadillo.Testing.Instances;

/// <summary>One instance as its operations see it: its state, its last launch, and the operations themselves.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle needs no disposal.")]
internal sealed class InstanceParts
{
    private readonly SemaphoreSlim _operationLock = new(1, 1);
    private readonly Lock _transitionLock = new();
    private volatile InstanceState _state = InstanceState.Created;
    private int _runningCount;
    private volatile InstanceRun? _run;
    private string? _importantLineProblem;

    public InstanceParts(Instance instance, InstancePlan plan, InstanceHost host, InstanceServices services)
    {
        Instance = instance;
        Plan = plan;
        Host = host;
        Services = services;
        plan.AddSecretsTo(host.Secrets);
        Sanitizers = CreateSanitizerLog(plan, previous: null);
        Log = new InstanceLog(
            plan.StandardOutputPath, plan.StandardErrorPath, services.Options.LogLinesInMemory, problem => Note($"log: {problem}"))
        {
            HideSecrets = host.Secrets.Apply,
        };
        Health = new HealthRecord(this);
        Start = new InstanceStart(this);
        Exit = new InstanceExit(this);
        Stop = new InstanceStop(this);
        Faults = new InstanceFaults(this);
        FailurePoints = new InstanceFailurePoints(this);
    }

    public Instance Instance { get; }

    public string Name => Plan.Spec.Name;

    public InstancePlan Plan { get; private set; }

    public InstanceHost Host { get; }

    public InstanceServices Services { get; }

    public InstanceLog Log { get; }

    /// <summary>What sanitizers and valgrind write.</summary>
    public SanitizerLog Sanitizers { get; private set; }

    public HealthRecord Health { get; }

    public InstanceStart Start { get; }

    public InstanceExit Exit { get; }

    public InstanceStop Stop { get; }

    public InstanceFaults Faults { get; }

    public InstanceFailurePoints FailurePoints { get; }

    public TestClients Clients { get; } = new();

    /// <summary>The last launch; null before the first.</summary>
    public InstanceRun? Run
    {
        get => _run;
        set => _run = value;
    }

    public InstanceState State => _state;

    public bool HasProcess => InstanceStates.HasProcess(State);

    /// <summary>How often it has become Running.</summary>
    public int RunningCount => Volatile.Read(ref _runningCount);

    /// <summary>Exit of the last process; null while it runs and before the first launch.</summary>
    public ProcessExit? LastExit => _run is { Process.Exited.IsCompletedSuccessfully: true } run ? run.Process.Exited.Result : null;

    /// <summary>Whether the exit of the program may be no more than the end of its work.</summary>
    public bool CanComplete => Plan.Spec.RunsToCompletion || Plan.Spec.MayComplete || (Plan.Spec.MayCompleteWhenReady && _run is { HasStartEnded: true });

    /// <summary>Whether its program has ended as it should.</summary>
    public bool HasCompleted => CanComplete && _run is { IsExitRequested: false } && LastExit is { IsSuccess: true };

    /// <summary>Uses another plan from the next launch on.</summary>
    /// <returns>Restores the previous one.</returns>
    public Action Replace(InstancePlan plan)
    {
        plan.AddSecretsTo(Host.Secrets);
        var (previousPlan, previousSanitizers) = (Plan, Sanitizers);
        Sanitizers = ReferenceEquals(plan.Environment, Plan.Environment) ? Sanitizers : CreateSanitizerLog(plan, Sanitizers);
        Plan = plan.Spec.Container is { } container ? plan with { Container = plan.Container! with { Spec = container } } : plan;
        return () => (Plan, Sanitizers) = (previousPlan, previousSanitizers);
    }

    public void TransitionTo(InstanceState to, string? reason = null)
    {
        // Events have the order of the changes, and whoever reads the state does not wait for subscribers.
        lock (_transitionLock)
        {
            var from = _state;
            if (!InstanceStates.CanTransition(from, to))
            {
                throw new InstanceStateException($"{Name} is {from} and cannot become {to}.");
            }

            if (to is InstanceState.Stopped or InstanceState.Crashed)
            {
                Host.SetInstanceDown(Name, true);
            }

            _runningCount += to == InstanceState.Running ? 1 : 0;
            _state = to;
            Host.Events.Append(new InstanceStateChanged(from.ToString(), to.ToString(), reason) { Instance = Name });
        }
    }

    /// <summary>Waits until the operations before it have ended. Those after it wait until the result is disposed.</summary>
    public Task<IDisposable> BeginOperationAsync(CancellationToken cancellationToken) => _operationLock.EnterAsync(cancellationToken);

    /// <exception cref="InstanceStateException">It is in another state.</exception>
    public InstanceRun GetRunOrThrow(string operation, params ReadOnlySpan<InstanceState> allowed)
    {
        var state = State;
        if (!allowed.Contains(state) || _run is not { } run)
        {
            throw new InstanceStateException($"{Name} is {state}; {operation} needs it to be {string.Join(" or ", allowed.ToArray())}.");
        }

        return run;
    }

    /// <exception cref="InstanceStateException">No process runs.</exception>
    public InstanceRun GetLiveRunOrThrow(string operation) =>
        GetRunOrThrow(operation, InstanceState.Starting, InstanceState.Running, InstanceState.Suspended, InstanceState.Stopping);

    /// <summary>Skips the test instead of failing it, because the same tests may also run against a deployment that others manage.</summary>
    public void ThrowIfExternal(string operation)
    {
        if (Plan.Spec.External is not null)
        {
            throw new TestSkippedException($"{Name} is external; {operation} is not possible, because this library did not start it.");
        }
    }

    /// <summary>Refuses an operation that needs the server's process.</summary>
    public void ThrowIfNotLaunched(string operation)
    {
        ThrowIfExternal(operation);
        if (Plan.Spec.IsStartedByCallback)
        {
            throw new NotSupportedException($"A callback has started {Name}, so {operation} is not possible.");
        }
    }

    /// <summary>How <see cref="InstanceSpec.IsImportantLogLine"/> failed the first time; null when it never did.</summary>
    public string? ImportantLineProblem => _importantLineProblem;

    /// <summary>Whether the spec's predicate marks a log line as important. False when the predicate throws.</summary>
    public bool IsImportant(LogLine line)
    {
        try
        {
            return Plan.Spec.IsImportantLogLine(line.Text);
        }
        catch (Exception e)
        {
            var problem = $"{nameof(InstanceSpec.IsImportantLogLine)} threw {e.GetType().Name} for the line '{line.Text}': {e.Message}";
            if (Interlocked.CompareExchange(ref _importantLineProblem, problem, null) is null)
            {
                Note(problem);
            }

            return false;
        }
    }

    public void Note(string text) => Host.Events.Append(new Note(text) { Instance = Name });

    public void WarnOnce(string text)
    {
        var warning = Host.Secrets.Apply($"warning: {text}");
        if (!Host.Events.Events.OfType<Note>().Any(note => note.Instance == Name && note.Text == warning))
        {
            Note(warning);
            (Host.WarnOnce ?? ConsoleLine.WriteAlways)($"[{Name}] {warning}");
        }
    }

    /// <summary>Records that something needs attention.</summary>
    public void Alert(AlertKind kind, string text) => Host.Events.Append(new AlertRaised(kind, text) { Instance = Name });

    private static SanitizerLog CreateSanitizerLog(InstancePlan plan, SanitizerLog? previous) =>
        new(plan.Environment, plan.Allocation.Directories.Log, plan.Container is not { SharedDirectory: null }, previous);
}
