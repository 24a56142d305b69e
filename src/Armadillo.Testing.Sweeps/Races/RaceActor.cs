using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>How far a request of a race has come.</summary>
internal enum RaceRequestState
{
    /// <summary>It waits behind a held request on its connection.</summary>
    Queued,

    Held,
    InServer,

    /// <summary>Its response is held, because a commit must not set two actions running.</summary>
    Answered,

    Done,
}

/// <summary>A request during one run.</summary>
internal sealed class RaceRequest(WireRequest request)
{
    public WireRequest Request => request;

    public RaceRequestState State { get; set; }

    public ProtocolResponse? Response { get; set; }

    /// <summary>Whether the server has said that it waits for a lock, since it was last asked.</summary>
    public bool IsWaiting { get; set; }

    /// <summary>Whether it has ever waited.</summary>
    public bool HasWaited { get; set; }

    /// <summary>Whether only a timer says that it waits.</summary>
    public bool IsOverdue { get; set; }
}

/// <summary>One action, or all background jobs, during one run.</summary>
internal sealed class RaceAction
{
    public RaceAction(ActionProfile profile)
    {
        Profile = profile;
        if (profile.Letter == RaceKnowledge.JobLetter)
        {
            (IsStarted, HasReturned) = (true, true);
        }
        else
        {
            Actors.Add(new RaceActor(this, profile.Letter.ToString()));
        }
    }

    public ActionProfile Profile { get; }

    public List<RaceActor> Actors { get; } = [];

    /// <summary>Its requests that no actor has got yet. Parallel ones arrive in any order, so they are sorted first.</summary>
    public List<RaceRequest> Arrivals { get; } = [];

    public bool IsStarted { get; set; }

    /// <summary>Whether it has returned or thrown. Work that it has started may go on.</summary>
    public bool HasReturned { get; set; }

    /// <summary>Whether it has stopped waiting within the application because of another action's step.</summary>
    public bool HasWoken { get; set; }

    /// <summary>All its requests so far, in the order of their arrival.</summary>
    public List<RaceRequest> Sent { get; } = [];

    /// <summary>The actor that has taken its last step.</summary>
    public RaceActor? LastActor { get; set; }

    /// <summary>The request of that step.</summary>
    public RaceRequest? Last { get; set; }

    /// <summary>How often it has sent each request.</summary>
    public Dictionary<RequestPattern, int> Counts { get; } = [];

    /// <summary>Its requests since the last step of another action.</summary>
    public List<RequestPattern> Uninterrupted { get; } = [];

    public ActionPause Pause => new(Profile.Letter, Last?.Request.Pattern)
    {
        Turn = Last is { Request.IsTurn: true } turn ? Counts[turn.Request.Pattern] : 0,
    };

    public int UnderWayCount => Arrivals.Count + Actors.Sum(actor => actor.Requests.Count + (actor.Deferred is null ? 0 : 1));

    /// <summary>Whether it is computing or waiting within the application.</summary>
    public bool IsSilent => IsStarted && !HasReturned && UnderWayCount == 0;

    /// <summary>Whether it is silent after a turn, so that it may be waiting for the rest of the response.</summary>
    public bool IsSilentAfterTurn => IsSilent && Last is { Request.IsTurn: true };

    public bool IsDone => HasReturned && UnderWayCount == 0;
}

/// <summary>
/// Something that takes steps one after the other: an action, one of its parallel branches, a consumer that it has set to work, or a job.
/// </summary>
/// <param name="action">Whose work it does.</param>
/// <param name="name">For example A, A2 or J1.</param>
internal sealed class RaceActor(RaceAction action, string name)
{
    public RaceAction Action => action;

    public string Name => name;

    /// <summary>Its requests whose responses it has not got, oldest first. Several are on one connection.</summary>
    public List<RaceRequest> Requests { get; } = [];

    public RaceRequest? Next => Requests.FirstOrDefault();

    /// <summary>The request whose response it gets only at its next step, so that its next message is not sent yet.</summary>
    public RaceRequest? Deferred { get; set; }

    /// <summary>The connection of its open transaction; null for none.</summary>
    public int? Transaction { get; set; }

    /// <summary>Whether it only repeats a request. It steps only when nobody else can, so that it does not exhaust its retries.</summary>
    public bool IsSpinning { get; set; }
}
