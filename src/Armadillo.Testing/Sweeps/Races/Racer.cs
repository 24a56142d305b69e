using Armadillo.Testing.Links;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>What the tries of a sweep have shown about one of the two actions.</summary>
/// <param name="name">A or B.</param>
/// <param name="runAsync">The action.</param>
internal sealed class RaceAction(char name, Func<CancellationToken, Task> runAsync)
{
    public char Name => name;

    public Func<CancellationToken, Task> RunAsync => runAsync;

    /// <summary>How long it takes alone, in a warm application.</summary>
    public TimeSpan Duration { get; set; }

    /// <summary>The requests that it is known to send.</summary>
    public HashSet<RequestPattern> Patterns { get; } = [];

    /// <summary>Those that it sends without waiting for the response to another.</summary>
    public HashSet<RequestPattern> ParallelPatterns { get; } = [];

    /// <summary>Which request has followed which. Null stands for the start.</summary>
    public HashSet<(RequestPattern? Previous, RequestPattern Next)> Transitions { get; } = [];

    /// <summary>How often it sends each request in a serial order. More than that is a retry.</summary>
    public Dictionary<RequestPattern, int> SerialCounts { get; } = [];

    /// <summary>The requests after which it has waited for the other action within the application.</summary>
    public HashSet<Pause> Stalls { get; } = [];

    /// <summary>How long it works after each request in a serial order.</summary>
    public Dictionary<Pause, TimeSpan> SerialPauses { get; } = [];

    public HashSet<string> Servers { get; } = [];

    public bool HasWritten { get; set; }
}

/// <summary>The time between a response and the next request of an action, or its end.</summary>
/// <param name="Action">A or B.</param>
/// <param name="After">The request before; null for the start.</param>
internal sealed record Pause(char Action, RequestPattern? After);

/// <summary>One of the two actions during one try. It lives on the loop of the links.</summary>
internal sealed class Racer(RaceAction action)
{
    public RaceAction Action => action;

    public char Name => action.Name;

    public bool IsStarted { get; set; }

    /// <summary>Whether the action has returned or thrown.</summary>
    public bool HasReturned { get; set; }

    public Exception? Failure { get; set; }

    /// <summary>Its requests whose responses it has not got, oldest first.</summary>
    public List<WireExchange> Requests { get; } = [];

    public WireExchange? Next => Requests.FirstOrDefault();

    public RequestPattern? LastPattern { get; set; }

    /// <summary>How often it has sent each request.</summary>
    public Dictionary<RequestPattern, int> Counts { get; } = [];

    /// <summary>Its requests since the last step of the other action.</summary>
    public List<RequestPattern> Streak { get; } = [];

    public Pause Pause => new(Name, LastPattern);

    public bool IsDone => HasReturned && Requests.Count == 0;

    /// <summary>Whether it is working or waiting within the application.</summary>
    public bool IsSilent => IsStarted && !HasReturned && Requests.Count == 0;

    /// <summary>Whether it can take a step: start, send a request, or get a response that was held.</summary>
    public bool CanStep => !IsStarted || Next is { IsDelivered: false }
        || (Next is { IsInServer: false } answered && answered.Connection.IsFirstInLine(answered));

    /// <summary>Whether it is about to repeat a request although the other action has done nothing since, as at a spin lock.</summary>
    public bool IsSpinning => Next is { IsDelivered: false } next && RequestPattern.Of(next) is var pattern
        && Streak.Contains(pattern) && Counts[pattern] >= action.SerialCounts.GetValueOrDefault(pattern);
}
