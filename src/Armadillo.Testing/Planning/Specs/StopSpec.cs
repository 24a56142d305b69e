using System.ComponentModel;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing;

/// <summary>How an instance is stopped.</summary>
public sealed record StopSpec
{
    private readonly ProcessSignal? _signal;

    /// <summary>
    /// The signal that requests a graceful stop. Default: the one that the image of its container names, otherwise SIGTERM. A process on
    /// Windows gets Ctrl+C for SIGTERM and SIGINT, and is killed for any other signal.
    /// </summary>
    /// <remarks>
    /// On Windows, each server has its own hidden console, so Ctrl+C reaches it and its children but not the test host. A server without a
    /// console is killed, as is every server when <c>dotnet.exe</c> cannot be found. Such a kill counts as a clean stop unless
    /// <c>IsSignalExitClean</c> is false. The test host stops ignoring Ctrl+C when it starts the first server, because servers would
    /// inherit that setting.
    /// </remarks>
    public ProcessSignal Signal
    {
        get => _signal ?? ProcessSignal.Terminate;
        init => _signal = value;
    }

    /// <summary>Whether <see cref="Signal"/> was chosen for this instance.</summary>
    internal bool HasOwnSignal => _signal is not null;

    /// <summary>
    /// Requests the stop instead of the signal, for example by an HTTP request. If it throws, or has neither
    /// returned nor ended the process after half of the grace period, the signal is sent.
    /// </summary>
    public Func<IInstanceInfo, CancellationToken, Task>? Request { get; init; }

    /// <summary>
    /// For kits: a step that makes the graceful stop faster when the whole topology ends. It does not precede the stop of one instance,
    /// which a test may observe. Limited to 2 s; a failure is noted and changes nothing. Default: nothing.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Func<IInstanceInfo, CancellationToken, Task>? Prepare { get; init; }

    /// <summary>
    /// For kits: whether the server may be killed when the whole topology ends. It must be able to recover from that. Default: false.
    /// </summary>
    /// <remarks>
    /// The stop stays graceful with <see cref="Retention.Keep"/>, if the spec changes how the server is stopped or forbids texts in its
    /// log, under a wrapper, and for a process that may have been built with a sanitizer or for coverage. A container is not searched for
    /// such a build.
    /// </remarks>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool MayKillAtEnd { get; init; }

    /// <summary>
    /// The time between the stop request and SIGKILL. Default: 30 s; multiplied by the option TimeoutMultiplier. After a test that timed
    /// out, a server that writes nothing for 5 s is killed earlier, because it probably hangs.
    /// </summary>
    /// <remarks>
    /// After a test that timed out, the server is killed at the latest after a third of this time. A Compose service gets its
    /// <c>stop_grace_period</c>, or 10 s.
    /// </remarks>
    public TimeSpan GracePeriod { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Called with the instance and its pid after the grace period, before SIGKILL, for example to collect stacks. Limited to
    /// 30 s; a failure is noted and changes nothing. Default: nothing.
    /// </summary>
    public Func<IInstanceInfo, int, CancellationToken, Task>? BeforeKill { get; init; }

    /// <summary>The exit codes of a graceful stop. Default: 0 only.</summary>
    public IReadOnlyList<int> CleanExitCodes { get; init; } = [0];

    /// <summary>
    /// Whether an exit caused by <see cref="Signal"/> counts as clean. That includes exit code 128 plus the signal's number, which Java and
    /// shells return. Set this to false for a server that must handle the signal and shut down. Default: true.
    /// </summary>
    public bool IsSignalExitClean { get; init; } = true;

    /// <summary>Whether the exit is that of a graceful stop.</summary>
    public bool IsClean(ProcessExit exit)
    {
        ArgumentNullException.ThrowIfNull(exit);
        return (exit.ExitCode is { } code && CleanExitCodes.Contains(code)) || (IsSignalExitClean && (exit.Signal == Signal || exit.ExitCode == 128 + Signal.Number));
    }

    /// <summary>Returns whether both specs describe the same stop, so that fixtures can share a server.</summary>
    public bool Equals(StopSpec? other) => Fingerprint.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Signal, GracePeriod, IsSignalExitClean);
}
