namespace Armadillo.Testing.Sweeps.Races;

/// <summary>One step of a run: an actor sends a request and gets its response, or goes on after it has waited for another.</summary>
/// <param name="Actor">For example A, A2 or J1.</param>
internal sealed record RaceStep(string Actor)
{
    /// <summary>Null when the actor has sent nothing, and in a plan when the request is not known yet.</summary>
    public RaceRequest? Request { get; init; }

    /// <summary>Whether the request was delivered in an earlier step.</summary>
    public bool IsResumption { get; init; }

    /// <summary>Whether the response is held until the next step of the actor.</summary>
    public bool DefersResponse { get; init; }

    /// <summary>The other actors that could have taken this step.</summary>
    public IReadOnlyList<string> Alternatives { get; init; } = [];

    /// <summary>Whether it has started its action. Only then does it show with which parallel requests the action begins.</summary>
    public bool StartsAction { get; init; }

    /// <summary>Whether the actor has also taken the step before, so that an alternative preempts it.</summary>
    public bool IsContinuation { get; init; }

    /// <summary>The number of preemptions up to and including this step.</summary>
    public int Preemptions { get; init; }

    public char Action => Actor[0];

    public RequestPattern? Pattern => Request?.Request.Pattern;

    public string Name => Pattern?.Name ?? "start";

    /// <summary>Its part of an order. Messages and HTTP calls are in lower case.</summary>
    public string Letter => Request is { Request.IsOutgoing: true } ? Actor.ToLowerInvariant() : Actor;

    public static string Format(IEnumerable<RaceStep> steps) => string.Concat(steps.Select(step => step.Letter));
}

/// <summary>The beginning of an order. After it, each actor goes on for as long as it can.</summary>
/// <param name="Steps">The steps.</param>
/// <param name="Name">Says by their requests where the order departs from that rule, so it survives a further query in the code.</param>
internal sealed record RacePlan(IReadOnlyList<RaceStep> Steps, string Name)
{
    /// <summary>The number of departures that its name lists.</summary>
    public int DepartureCount { get; private init; }

    /// <summary>Whether one action runs after the other.</summary>
    public bool IsSerial => Steps is [] or [{ Action: not RaceKnowledge.JobLetter }];

    /// <summary>
    /// Returns whether an actor that could take a step of an order of this plan leads to a plan that no other order leads to.
    /// </summary>
    public bool CanBranch(IReadOnlyList<RaceStep> order, int index, string actor) => index >= Steps.Count
        || (index == Steps.Count - 1 && order[index] is { StartsAction: true, Actor: [var letter] } && actor[0] == letter);

    public static RacePlan StartWith(string actor) => new([new RaceStep(actor)], $"{actor} first");

    /// <summary>Returns for a step of an order its request, and which one it is if the actor has several with that name.</summary>
    public static string Identify(IReadOnlyList<RaceStep> order, int index)
    {
        var step = order[index];
        var total = order.Count(IsEqual);
        return $"{step.Actor}'s {step.Name}{(total > 1 ? $" #{order.Take(index + 1).Count(IsEqual)}/{total}" : "")}";

        bool IsEqual(RaceStep other) => other.Actor == step.Actor && other.Name == step.Name;
    }

    /// <summary>Returns the plan that follows an order of this plan up to a step, and gives that step to another actor.</summary>
    public RacePlan Branch(IReadOnlyList<RaceStep> order, int index, string actor)
    {
        if (index == 0)
        {
            return StartWith(actor);
        }

        List<RaceStep> steps = [.. order.Take(index), new RaceStep(actor)];

        // A message that is held blocks its channel, which the actors may share. So the actor is stopped before it sends the message.
        if (order[index] is { IsContinuation: true, Request.Request.HasResponse: false }
            && steps[^2].Request is { Request.IsOutgoing: false })
        {
            steps[^2] = steps[^2] with { DefersResponse = true };
        }

        return new RacePlan(steps, $"{Name}; {actor} before {Identify(order, index)}") { DepartureCount = DepartureCount + 1 };
    }
}
