namespace Armadillo.Testing.Sweeps;

/// <summary>All that can be seen of a request on a connection that cannot be read.</summary>
/// <param name="Connection">The number of its connection.</param>
/// <param name="Size">The number of its bytes.</param>
/// <param name="IsOnNewConnection">Whether its connection was opened in the run, so that it may be a part of a login.</param>
internal sealed record RequestOutline(int Connection, int Size, bool IsOnNewConnection)
{
    public static RequestOutline Of(WireRequest request) => new(request.Connection, request.Size, request.IsOnNewConnection);
}

/// <summary>
/// Recognizes the recorded requests in one run on connections that cannot be read. Counting is not enough, because a login takes numbers
/// too, and the network joins and splits what a client writes. So a request must come in its place, and have its size.
/// </summary>
/// <remarks>
/// A run that had to open a connection is repeated with the connection that is then in the pool. The failure at each point breaks that
/// connection, so most points take two runs.
/// </remarks>
/// <param name="effects">The recorded effects.</param>
/// <param name="variableSizes">The requests whose size changes with their values, so that only their place tells them.</param>
internal sealed class RequestMatcher(IReadOnlyList<RecordedEffect> effects, IReadOnlySet<EffectId> variableSizes)
{
    private readonly List<RecordedEffect> _expected = [.. effects.Where(effect => effect.Outline is not null)];
    private readonly Dictionary<int, List<EffectId>> _matches = [];
    private readonly List<Guess> _guesses = [];

    /// <summary>The servers with a login that the recording lacks, or the reverse. Nothing shows where a login ends.</summary>
    private readonly HashSet<string> _otherLogins = [];

    /// <summary>The servers that have got more requests than in the recording.</summary>
    private readonly HashSet<string> _surplus = [];

    /// <summary>The guess for the latest request to each server, which the next request may correct.</summary>
    private readonly Dictionary<string, Guess> _openGuesses = [];

    public bool HasOtherLogins(string server) => _otherLogins.Contains(server);

    /// <summary>Returns the requests with a new size, of those servers that have got exactly the recorded number of requests.</summary>
    public List<EffectId> ListVariableSizes() => [.. _guesses.Select(guess => guess.Effect.Id).Where(id => IsComplete(id.Server))];

    /// <summary>Returns the recorded requests that this one is known to be: none, one, or several that have arrived together.</summary>
    public List<EffectId> Match(WireRequest request)
    {
        if (!_matches.TryGetValue(request.Id, out var ids))
        {
            ids = _matches[request.Id] = HasOtherLogins(request.Pattern.Server) ? [] : MatchNext(request);
        }

        return ids;
    }

    private bool IsComplete(string server) =>
        !HasOtherLogins(server) && !_surplus.Contains(server) && !_expected.Exists(effect => effect.Id.Server == server);

    private List<EffectId> MatchNext(WireRequest request)
    {
        var server = request.Pattern.Server;
        _openGuesses.Remove(server, out var guess);

        // Only the requests of one connection have a fixed order.
        var queues = _expected.Where(effect => effect.Id.Server == server).GroupBy(effect => effect.Outline!.Connection).ToList();
        var fitting = queues.FindAll(queue => queue.First().Outline!.IsOnNewConnection == request.IsOnNewConnection);
        if (fitting.Select(queue => TakeBytes(queue, request.Size)).FirstOrDefault(joined => joined.Count > 0) is { } found)
        {
            _expected.RemoveAll(found.Contains);
            return found.ConvertAll(effect => effect.Id);
        }

        if (guess is not null && guess.IsCorrectedBy(request))
        {
            _guesses.Remove(guess);
            return [guess.Effect.Id];
        }

        if (fitting.Count == 0)
        {
            var isLogin = queues.Count > 0 || request.IsOnNewConnection;
            (isLogin ? _otherLogins : _surplus).Add(server);
            return [];
        }

        var next = fitting.Select(queue => queue.First()).OrderBy(effect => !variableSizes.Contains(effect.Id)).First();
        _expected.Remove(next);
        _guesses.Add(_openGuesses[server] = new Guess(next, request.Size));
        return variableSizes.Contains(next.Id) ? [next.Id] : [];
    }

    /// <summary>Returns the first requests of a connection if together they have exactly this size, and otherwise none.</summary>
    private static List<RecordedEffect> TakeBytes(IEnumerable<RecordedEffect> queue, int size)
    {
        var taken = new List<RecordedEffect>();
        foreach (var effect in queue.TakeWhile(_ => size > 0))
        {
            taken.Add(effect);
            size -= effect.Outline!.Size;
        }

        return size == 0 ? taken : [];
    }

    /// <summary>A request that has come in the place of a recorded one, with another size.</summary>
    private sealed record Guess(RecordedEffect Effect, int Size)
    {
        /// <summary>Returns whether the next request is the recorded one, or the rest of it.</summary>
        public bool IsCorrectedBy(WireRequest next) => next.IsOnNewConnection == Effect.Outline!.IsOnNewConnection
            && (Effect.Outline.Size == next.Size || Effect.Outline.Size == Size + next.Size);
    }
}
