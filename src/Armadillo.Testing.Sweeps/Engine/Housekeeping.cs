using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// What the applications send without being asked: polls, heartbeats, and the locks of job schedulers. It is learned from the idle system
/// before the first action, and forgotten with the sweep.
/// </summary>
internal sealed class Housekeeping
{
    private const int MaxPatterns = 1000;

    /// <summary>A longer number may be a time that has not changed between two samples.</summary>
    private const int MaxKeyDigits = 4;

    private static readonly char[] _separators = [' ', ',', '(', ')', '=', '{', '}'];

    private readonly Dictionary<RequestPattern, Entry> _entries = [];

    /// <summary>One request of each pattern, in a fixed order.</summary>
    public IReadOnlyList<WireRequest> Requests { get; private set; } = [];

    /// <summary>The names of its effects.</summary>
    public SortedSet<string> Effects { get; } = new(StringComparer.Ordinal);

    /// <summary>Adds a request of the idle system.</summary>
    /// <param name="request">The request.</param>
    /// <param name="response">Null when it gets none.</param>
    public void Learn(WireRequest request, ProtocolResponse? response)
    {
        if (!_entries.TryGetValue(request.Pattern, out var entry))
        {
            if (_entries.Count >= MaxPatterns)
            {
                return;
            }

            entry = _entries[request.Pattern] = new Entry();
            Requests = [.. Requests.Append(request).OrderBy(known => known.Pattern.ToString(), StringComparer.Ordinal)];
        }

        entry.AddSample(ListWords(request));
        if (request.Content is { } content)
        {
            entry.Calls.Add(content);
        }

        entry.Outcomes.Add(GetOutcome(response));
        if (HasEffect(request, response) && !request.IsUnreadable)
        {
            entry.HasEffect = true;
            Effects.Add(request.Pattern.Name);
        }
    }

    /// <summary>Returns the tables that its effects name as written, in lower case.</summary>
    public HashSet<string> ListWrittenTables()
    {
        var writes = Requests.Where(request => _entries[request.Pattern].HasEffect
            || (request.TransactionRole == TransactionRole.Write && Effects.Count > 0));
        return [.. writes.SelectMany(request => request.Footprint?.Writes ?? [])];
    }

    public static bool HasEffect(WireRequest request, ProtocolResponse? response) =>
        request.HasResponse ? response is { HasEffect: true } : request.MayHaveEffect;

    /// <summary>
    /// Returns whether housekeeping sends requests like this one. A heartbeat must also have the same key, and a call or a message must
    /// have similar content.
    /// </summary>
    public bool Resembles(WireRequest request)
    {
        if (!_entries.TryGetValue(request.Pattern, out var entry))
        {
            return false;
        }

        if (request.Content is { } content && !entry.Calls.Matches(content))
        {
            return false;
        }

        return !entry.HasEffect || entry.Matches(ListWords(request));
    }

    /// <summary>
    /// Returns whether a request that has ended was housekeeping. A poll that finds work has another outcome, and is not.
    /// </summary>
    public bool Contains(WireRequest request, ProtocolResponse? response) =>
        Resembles(request) && _entries[request.Pattern].Outcomes.Contains(GetOutcome(response));

    /// <summary>Requests with one pattern differ only in their values, and in the attributes that a bound document names.</summary>
    private static string[] ListWords(WireRequest request) =>
        [.. request.ListValues().SelectMany(value => (value.Text ?? "").Split(_separators).Prepend(value.Name))];

    /// <summary>The response to a commit is the same whether or not the poll in its transaction has found work.</summary>
    private static (string? Text, bool HasEffect) GetOutcome(ProtocolResponse? response)
    {
        var isCounter = response is { Number: > 1 };
        return (isCounter ? "a number" : response?.Text, response?.HasEffect ?? false);
    }

    private sealed class Entry
    {
        /// <summary>The words that all samples have at the same position; null where they differ.</summary>
        private string?[]? _words;
        private int _sampleCount;
        private bool _differInLength;

        public HashSet<(string? Text, bool HasEffect)> Outcomes { get; } = [];

        public IdleCalls Calls { get; } = new();

        public bool HasEffect { get; set; }

        public void AddSample(string[] words)
        {
            _sampleCount++;
            _words ??= [.. words];
            _differInLength |= words.Length != _words.Length;
            for (var index = 0; index < words.Length && !_differInLength; index++)
            {
                if (_words[index] != words[index])
                {
                    _words[index] = null;
                }
            }
        }

        public bool Matches(string[] words)
        {
            if (_differInLength || words.Length != _words!.Length)
            {
                return true;
            }

            return words.Index().All(word => _words[word.Index] is not { } known || known == word.Item || !IsKey(known));
        }

        /// <summary>A word with digits may be a time or a generated value. Only a short number that was repeated is trusted.</summary>
        private bool IsKey(string word)
        {
            if (word.All(char.IsAsciiDigit))
            {
                return word.Length is > 0 and <= MaxKeyDigits && _sampleCount > 1;
            }

            return !word.Any(char.IsAsciiDigit);
        }
    }
}
