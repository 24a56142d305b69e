using Armadillo.Testing.Faults;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing;

/// <summary>A fault of instances or of connections to them, until it ends.</summary>
public sealed class Fault : IAsyncDisposable
{
    private static readonly TimeSpan _defaultEffectTimeout = TimeSpan.FromSeconds(30);

    private readonly FaultHost _host;
    private readonly string _description;
    private readonly UndoHandle _undo;
    private volatile bool _allowsNoEffect;

    internal Fault(FaultHost host, string kind, IReadOnlyList<Instance> instances, string description, AppliedFault applied)
    {
        Kind = kind;
        Instances = instances;
        Applied = applied;
        _host = host;
        _description = description;
        _undo = new UndoHandle(host.Events, () => description, token => applied.IsOver ? Task.CompletedTask : applied.HealAsync(token));
    }

    /// <summary>
    /// Kind: <c>kill</c>, <c>suspension</c>, <c>full disk</c>, <c>partition</c>, <c>isolation</c>, <c>block</c>, <c>delay</c>,
    /// <c>refusal</c>, <c>reset</c>, <c>drop</c>, <c>bandwidth limit</c>, <c>cut</c>, <c>slicing</c> or <c>slow close</c>.
    /// </summary>
    public string Kind { get; }

    /// <summary>Affected instances. For links: first those that open connections, then those that accept them.</summary>
    public IReadOnlyList<Instance> Instances { get; }

    /// <summary>Whether the fault has ended.</summary>
    public bool IsHealed => _undo.IsUndone || Applied.IsOver;

    /// <summary>
    /// Number of connections that it has refused, ended, or held, delayed or discarded something of. For a kill or a suspension: those
    /// that the instance had, on Linux; otherwise 0.
    /// </summary>
    public int AffectedConnections => Applied.CountAffected().Connections;

    /// <summary>Number of bytes that it has held, delayed or discarded. For a kill or a suspension: those that were left unread.</summary>
    public long AffectedBytes => Applied.CountAffected().Bytes;

    internal AppliedFault Applied { get; }

    /// <summary>Why its disposal failed during a test; null when it did not.</summary>
    internal Exception? HealFailure { get; private set; }

    /// <summary>Lets the test pass even when the fault affects nothing. Traffic that goes around it still fails the test.</summary>
    /// <returns>This fault.</returns>
    public Fault AllowNoEffect()
    {
        _allowsNoEffect = true;
        return this;
    }

    /// <summary>Waits until it has affected a connection. A fault of a process has its effect at once.</summary>
    /// <param name="timeout">Default: 30 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">It has affected nothing in time.</exception>
    /// <exception cref="IneffectiveFaultException">It has ended without an effect, or traffic goes around it.</exception>
    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    public async Task WaitForEffectAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        Task? notification = null;
        var condition = Condition.When($"the {_description} affects something", (context, _) =>
        {
            notification ??= Applied.FirstEffect.ContinueWith(_ => context.RequestCheck(), TaskScheduler.Default);
            var hasEnded = Applied.FirstEffect.IsCompleted || Applied.Bypass is not null || IsHealed;
            return ValueTask.FromResult((hasEnded, Applied.FirstEffect.IsCompleted ? "it has" : $"nothing so far. {Applied.NoEffectHint}"));
        });
        await _host.WaitAsync(condition, timeout ?? _defaultEffectTimeout, cancellationToken).ConfigureAwait(false);
        if ((DescribeBypass() ?? DescribeMissingEffect()) is { } problem)
        {
            throw new IneffectiveFaultException(problem);
        }
    }

    /// <summary>
    /// Ends the fault. After a kill or suspension it waits until the instance is ready again; when that needs a quorum, its killed and
    /// suspended peers are brought back with it, and a partition that separates it from them ends. Links deliver held data at once, and
    /// the instances may need more time to recover. Does nothing when the fault has already ended.
    /// </summary>
    /// <exception cref="IneffectiveFaultException">
    /// It has ended, but had no effect. During a test, that fails the test at its end.
    /// </exception>
    public async Task HealAsync(CancellationToken cancellationToken = default)
    {
        var wasHealed = IsHealed;
        await _undo.UndoAsync(cancellationToken).ConfigureAwait(false);
        if (!wasHealed && _host.Events.CurrentTest is null && FindProblem() is { } problem)
        {
            throw problem;
        }
    }

    /// <summary>
    /// Ends the fault. When that fails during a test, the test fails at its end: an exception here would replace its own.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await HealAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (_host.Events.CurrentTest is not null)
        {
            HealFailure ??= e;
            _host.Events.Append(new Note($"not healed: {_description}: {e.Message}"));
        }
    }

    /// <inheritdoc/>
    public override string ToString() => $"{_description}{(IsHealed ? ", healed" : "")}";

    /// <summary>Returns why a test with this fault must not pass; null when it may.</summary>
    internal IneffectiveFaultException? FindProblem() =>
        (DescribeBypass() ?? (Applied.NeedsEffect ? DescribeUnexpectedLackOfEffect() : null)) is { } problem ? new(problem) : null;

    /// <summary>Returns that it has affected nothing, unless it has or the test allows it.</summary>
    internal string? DescribeUnexpectedLackOfEffect() => !_allowsNoEffect && DescribeMissingEffect() is { } text
        ? $"{text} If that may happen, call {nameof(AllowNoEffect)} on the fault."
        : null;

    /// <summary>Describes the failure of its disposal; null when there was none, or a crash, which has its own report.</summary>
    internal Exception? DescribeHealFailure() => HealFailure is null or InstanceCrashedException
        ? null
        : new InvalidOperationException($"The {_description} could not be healed: {HealFailure.Message}", HealFailure);

    private string? DescribeBypass() => Applied.Bypass is { } bypass ? $"Traffic went around the {_description}: {bypass}." : null;

    private string? DescribeMissingEffect() =>
        Applied.FirstEffect.IsCompleted ? null : $"The {_description} had no effect. {Applied.NoEffectHint}";
}
