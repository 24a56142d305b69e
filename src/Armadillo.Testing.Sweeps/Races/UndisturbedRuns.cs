using System.Diagnostics;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>
/// Runs the actions one after the other without holding anything. That warms the application up, shows what each action causes, and
/// gives a verdict without an invariant its allowed results.
/// </summary>
/// <param name="session">The sweep.</param>
/// <param name="knowledge">Gets what the runs show.</param>
/// <param name="recoveryTimeout">How long a broken invariant is retried.</param>
internal sealed class UndisturbedRuns(SweepSession session, RaceKnowledge knowledge, TimeSpan recoveryTimeout)
{
    private readonly Dictionary<(string Order, int Action), List<RequestPattern>> _patterns = [];

    /// <summary>The controls that explain a finding must not change what the search has been planned with.</summary>
    private bool _isLearning = true;

    /// <summary>Whether the actions start work that ends after them, so that every check must wait for an idle system.</summary>
    public bool HasLateEffects { get; private set; }

    /// <summary>The requests of each action, including those of the work that it starts.</summary>
    public List<(char Action, WireRequest Request)> Requests { get; } = [];

    /// <summary>The first run that has broken the invariant. Only repeated failures show whether that was a race.</summary>
    public (string Order, Exception Failure, List<SequenceRow> Rows)? Failure { get; private set; }

    private int Count => session.Actions.Count;

    public async Task RunAsync()
    {
        var letters = string.Concat(Enumerable.Range(0, Count).Select(SweepActions.GetLetter));
        var rotations = Enumerable.Range(0, session.Actions.AreCopies ? 1 : Count).Select(first => letters[first..] + letters[..first]);
        foreach (var order in rotations)
        {
            await RunAsync(order, isWatched: true).ConfigureAwait(false);
        }

        // A second look at one order shows the names with random identifiers.
        await RunAsync(letters, isWatched: false).ConfigureAwait(false);
        if (session.Controls is { } controls)
        {
            controls.RunAction = (order, index) => RunAsync(order, index, isWatched: false);
            await controls.LearnAsync(recoveryTimeout).ConfigureAwait(false);
            _isLearning = false;
        }
    }

    /// <param name="order">The letters of the actions.</param>
    /// <param name="isWatched">Whether it waits for an idle system after each action even if no late work is known.</param>
    private async Task RunAsync(string order, bool isWatched)
    {
        session.Host.ShowProgress("race sweep", SerialOrders.Describe(order));
        await session.PrepareAsync().ConfigureAwait(false);
        foreach (var (position, letter) in order.Index())
        {
            await RunAsync(order, letter - 'A', isWatched).ConfigureAwait(false);
            if (session.Controls is { } controls)
            {
                await controls.AddAsync(order[..(position + 1)]).ConfigureAwait(false);
            }
        }

        if (await session.Host.WaitForInvariantAsync(recoveryTimeout, session.CheckAsync).ConfigureAwait(false) is { } failure)
        {
            Failure ??= (order, failure, SequenceRow.Of(session.ListLog()));
        }
    }

    private async Task RunAsync(string order, int index, bool isWatched)
    {
        var known = session.ListRequests().Select(logged => logged.Request.Id).ToHashSet();
        var start = Stopwatch.GetTimestamp();
        await session.Actions.RunAsync(index).ConfigureAwait(false);
        var duration = Stopwatch.GetElapsedTime(start);
        var (countAtReturn, effectCount) = (ListNew().Count, session.EffectCount);
        if (isWatched || HasLateEffects)
        {
            await session.WaitUntilIdleAsync().ConfigureAwait(false);
        }

        if (!_isLearning)
        {
            return;
        }

        var requests = ListNew();
        var patterns = requests.ConvertAll(logged => logged.Request.Pattern);
        if (!_patterns.TryAdd((order, index), patterns))
        {
            session.LearnNames(_patterns[(order, index)], patterns);
        }

        // A consumer that is fast may have ended before its producer, but not in every run.
        HasLateEffects |= session.EffectCount != effectCount || requests.Exists(logged => !logged.Request.HasResponse);
        foreach (var action in session.Actions.AreCopies ? Enumerable.Range(0, Count) : [index])
        {
            knowledge.Actions[action].Duration = duration;
            knowledge.Learn(action, requests, hasLateWork: requests.Count > countAtReturn);
            Requests.AddRange(requests.Select(logged => (SweepActions.GetLetter(action), logged.Request)));
        }

        List<LoggedRequest> ListNew() =>
            session.ListRequests().FindAll(logged => RaceKnowledge.IsScheduled(logged.Request) && !known.Contains(logged.Request.Id));
    }
}
