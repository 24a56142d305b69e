using Armadillo.Testing.Events;
using Armadillo.Testing.Faults;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing;

/// <summary>A handle for a fault that affects instances or their connections. Dispose the handle to heal the fault.</summary>
/// <remarks>
/// <para>
/// Data that a fault still holds at the end of a test is never delivered, and its connections are reset. If the test healed the fault
/// itself, servers have up to one second to finish the released requests.
/// </para>
/// <para>
/// An application in the topology is killed before the reset and restarted after it if a fault affected its connections, or suspended it or
/// one of its servers. This keeps it from retrying or continuing the test's work. Code in the test process is not stopped, so await or
/// cancel it.
/// </para>
/// <para>
/// A fault that the fixture applies, for example in <c>OnStartedAsync</c>, stays active for all tests. A test's pending requests have one
/// second to complete before their connections are reset; requests between instances continue. If a test heals such a fault, the next test
/// gets a fresh topology.
/// </para>
/// </remarks>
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
    /// The kind of fault: <c>kill</c>, <c>suspension</c>, <c>full disk</c>, <c>partition</c>, <c>isolation</c>, <c>block</c>, <c>delay</c>,
    /// <c>refusal</c>, <c>reset</c>, <c>drop</c>, <c>bandwidth limit</c>, <c>cut</c>, <c>slicing</c>, <c>slow close</c> or <c>failover</c>.
    /// </summary>
    public string Kind { get; }

    /// <summary>The affected instances. For a link fault, those that open connections are listed before those that accept them.</summary>
    public IReadOnlyList<Instance> Instances { get; }

    /// <summary>Whether the fault has ended.</summary>
    public bool IsHealed => _undo.IsUndone || Applied.IsOver;

    /// <summary>
    /// The number of connections that the fault has refused or closed, or whose data it has held, delayed or discarded. For a kill or
    /// suspension, this is the number of connections that the instance had on Linux, and 0 on other platforms.
    /// </summary>
    public int AffectedConnections => Applied.CountAffected().Connections;

    /// <summary>
    /// The number of bytes that the fault has held, delayed or discarded. For a kill or suspension, this is the number of unread bytes.
    /// </summary>
    public long AffectedBytes => Applied.CountAffected().Bytes;

    internal AppliedFault Applied { get; }

    /// <summary>Why its disposal failed during a test; null when it did not.</summary>
    internal Exception? HealFailure { get; private set; }

    /// <summary>Lets the test pass even if the fault affects nothing. Traffic that bypasses the fault still fails the test.</summary>
    /// <returns>This fault.</returns>
    public Fault AllowNoEffect()
    {
        _allowsNoEffect = true;
        return this;
    }

    /// <summary>Waits until the fault has affected a connection. A kill or suspension takes effect immediately.</summary>
    /// <param name="timeout">The timeout. Default: 30 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">The fault has affected nothing in time.</exception>
    /// <exception cref="IneffectiveFaultException">The fault ended without an effect, or traffic bypasses it.</exception>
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
    /// Heals the fault, unless it has already ended. After a kill or suspension, this waits until the instance is ready. If the instance
    /// needs a quorum, its killed and suspended peers are brought back too, and a partition that separates it from them is healed. Links
    /// deliver held data immediately, but the instances may need more time to recover.
    /// </summary>
    /// <remarks>
    /// <para>
    /// A restarted member cannot become ready while most of its peers, or a server that it depends on, are down. The library then heals the
    /// kills and suspensions of those servers too, and the test output says so. It does this after one second if the member is idle, or up
    /// to 10 s later if the member keeps using the CPU. A partition that separates the member from those servers is healed in the same way,
    /// after three seconds.
    /// </para>
    /// <para>
    /// Peers are instances that share a <c>Leader</c> condition, or have each other's ports in their arguments, environment variables or
    /// files.
    /// </para>
    /// </remarks>
    /// <exception cref="IneffectiveFaultException">The fault had no effect. With an adapter, the test fails at its end instead.</exception>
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
    /// Heals the fault. If that fails during a test, the test fails at its end, so that an exception from the test's body is not replaced.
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
        (DescribeBypass() ?? DescribeForbiddenLackOfEffect()) is { } problem ? new(problem) : null;

    /// <summary>Returns that it has affected nothing, unless it has or the test allows it.</summary>
    internal string? DescribeUnexpectedLackOfEffect() => !_allowsNoEffect && DescribeMissingEffect() is { } text
        ? $"{text} If that may happen, call {nameof(AllowNoEffect)} on the fault."
        : null;

    /// <summary>Describes the failure of its disposal; null when there was none, or a crash, which has its own report.</summary>
    internal Exception? DescribeHealFailure() => HealFailure is null or InstanceCrashedException
        ? null
        : new InvalidOperationException($"The {_description} could not be healed: {HealFailure.Message}", HealFailure);

    private string? DescribeForbiddenLackOfEffect() => DescribeUnexpectedLackOfEffect() is { } text && Applied.NeedsEffect ? text : null;

    private string? DescribeBypass() => Applied.Bypass is { } bypass ? $"Traffic went around the {_description}: {bypass}." : null;

    private string? DescribeMissingEffect() =>
        Applied.FirstEffect.IsCompleted ? null : $"The {_description} had no effect. {Applied.NoEffectHint}";
}
