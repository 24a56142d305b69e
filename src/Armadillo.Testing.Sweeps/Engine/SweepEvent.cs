using System.Text.Json.Serialization;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>Something that a scheduler is told. The events of a run, given to a new scheduler, lead to the same commands.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "Event")]
[JsonDerivedType(typeof(RunStarted), nameof(RunStarted))]
[JsonDerivedType(typeof(RequestQueued), nameof(RequestQueued))]
[JsonDerivedType(typeof(RequestArrived), nameof(RequestArrived))]
[JsonDerivedType(typeof(RequestDelivered), nameof(RequestDelivered))]
[JsonDerivedType(typeof(ResponseArrived), nameof(ResponseArrived))]
[JsonDerivedType(typeof(ResponseContinued), nameof(ResponseContinued))]
[JsonDerivedType(typeof(RequestAbandoned), nameof(RequestAbandoned))]
[JsonDerivedType(typeof(LockWaitFound), nameof(LockWaitFound))]
[JsonDerivedType(typeof(ActionEnded), nameof(ActionEnded))]
[JsonDerivedType(typeof(MarkPassed), nameof(MarkPassed))]
[JsonDerivedType(typeof(ApplicationStill), nameof(ApplicationStill))]
[JsonDerivedType(typeof(ApplicationKilled), nameof(ApplicationKilled))]
[JsonDerivedType(typeof(CheckChanged), nameof(CheckChanged))]
[JsonDerivedType(typeof(InvariantHeld), nameof(InvariantHeld))]
[JsonDerivedType(typeof(TimerElapsed), nameof(TimerElapsed))]
internal abstract record SweepEvent
{
    /// <summary>The time since the run began.</summary>
    public TimeSpan At { get; init; }

    public sealed record RunStarted : SweepEvent;

    /// <summary>A request waits behind one that is held on its connection. It arrives when that one is released.</summary>
    public sealed record RequestQueued(WireRequest Request) : SweepEvent;

    /// <summary>A request goes to its server unless the scheduler holds it.</summary>
    public sealed record RequestArrived(WireRequest Request) : SweepEvent;

    /// <summary>A request that gets no response has gone to its server.</summary>
    public sealed record RequestDelivered(WireRequest Request) : SweepEvent;

    /// <summary>A response goes to its client unless the scheduler holds it. Its request may be older than the run.</summary>
    public sealed record ResponseArrived(WireRequest Request, ProtocolResponse Response) : SweepEvent;

    /// <summary>The server has sent more in response to a turn. It goes to the client unless the scheduler holds it.</summary>
    public sealed record ResponseContinued(int Id) : SweepEvent;

    /// <summary>The connection of a request has closed or has become unreadable.</summary>
    public sealed record RequestAbandoned(int Id) : SweepEvent;

    public sealed record LockWaitFound(int Id) : SweepEvent;

    /// <summary>An action has returned or thrown.</summary>
    public sealed record ActionEnded(int Index, bool HasFailed = false) : SweepEvent;

    /// <summary>The application has passed a marked failure point.</summary>
    public sealed record MarkPassed(string Name) : SweepEvent;

    /// <summary>The application has stopped using the CPU.</summary>
    public sealed record ApplicationStill : SweepEvent;

    public sealed record ApplicationKilled : SweepEvent;

    /// <summary>The invariant has begun or ended. Effects in that time may be its own.</summary>
    public sealed record CheckChanged(bool IsRunning) : SweepEvent;

    /// <summary>The invariant holds after the failure, for now.</summary>
    public sealed record InvariantHeld : SweepEvent;

    public sealed record TimerElapsed(int Number) : SweepEvent;
}
