namespace Armadillo.Testing.Sweeps;

/// <summary>
/// The content of the idle system's calls or messages with one pattern. Many APIs have one path for all operations, and one exchange may
/// carry both heartbeats and work, so only the content tells a poll from the call of an action.
/// </summary>
internal sealed class IdleCalls
{
    private const int MaxShapes = 100;
    private const int MaxSamplesOfShape = 200;

    /// <summary>A longer word that was seen only once may be a token of random letters.</summary>
    private const int MaxUnconfirmedLength = 15;

    /// <summary>A field is taken for random when this many of its values were seen only once.</summary>
    private const int MinSingleValues = 2;

    /// <summary>The same for a field that names an operation, of which the idle system may have sent a few, each only once.</summary>
    private const int MinSingleOperations = 5;

    private readonly Dictionary<string, List<CallContent>> _samplesByShape = [];
    private readonly Dictionary<string, List<List<Expectation>>> _callsByShape = [];

    /// <summary>Whether even the names of the fields are random.</summary>
    private bool _hasCountlessShapes;

    public void Add(CallContent sample)
    {
        if (!_samplesByShape.TryGetValue(sample.Shape, out var samples))
        {
            if (_samplesByShape.Count == MaxShapes)
            {
                _hasCountlessShapes = true;
                return;
            }

            samples = _samplesByShape[sample.Shape] = [];
        }

        if (samples.Count < MaxSamplesOfShape)
        {
            samples.Add(sample);
            _callsByShape.Remove(sample.Shape);
        }
    }

    /// <summary>Returns whether a call has the fields and the plain words of one of the samples. Without samples, every call has.</summary>
    public bool Matches(CallContent call)
    {
        if (_samplesByShape.Count == 0 || _hasCountlessShapes)
        {
            return true;
        }

        if (!_samplesByShape.TryGetValue(call.Shape, out var samples))
        {
            return false;
        }

        if (!_callsByShape.TryGetValue(call.Shape, out var known))
        {
            known = _callsByShape[call.Shape] = ListExpectations(samples);
        }

        return known.Exists(expectations => expectations.TrueForAll(expectation => expectation.IsMetBy(call)));
    }

    /// <summary>Returns for each sample what a repetition of it has. Samples are not merged, because they may be different calls.</summary>
    private static List<List<Expectation>> ListExpectations(List<CallContent> samples)
    {
        var calls = samples.ConvertAll(_ => new List<Expectation>());
        foreach (var key in samples.SelectMany(sample => sample.Fields.Keys).Distinct())
        {
            var values = samples.ConvertAll(sample => sample.GetValue(key));
            if (values is [var only] && !key.NamesOperation)
            {
                calls[0].Add(new Expectation(key, ListUnconfirmedWords(key, only), Whole: null));
                continue;
            }

            var sharedWords = IsRandom(key, values) ? ListSharedWords(values) : null;
            foreach (var (index, value) in values.Index())
            {
                var isWhole = sharedWords is null && key.NamesOperation;
                calls[index].Add(new Expectation(key, sharedWords ?? [.. value.PlainWords], isWhole ? value : null));
            }
        }

        return calls;
    }

    /// <summary>One sample cannot show that a field is random, so its name and the length of its words must tell.</summary>
    private static List<string> ListUnconfirmedWords(CallField key, CallValue value) =>
        key.MayBeGenerated ? [] : [.. value.PlainWords.Where(word => word.Length <= MaxUnconfirmedLength)];

    private static bool IsRandom(CallField key, List<CallValue> values)
    {
        var singleCount = values.CountBy(value => string.Join(' ', value.PlainWords)).Count(words => words.Value == 1);
        return singleCount >= (key.NamesOperation ? MinSingleOperations : MinSingleValues);
    }

    private static List<string> ListSharedWords(List<CallValue> values) =>
        [.. values[0].PlainWords.Where(word => values.TrueForAll(value => value.Contains(word)))];

    /// <param name="Key">A field.</param>
    /// <param name="Words">The words that it must have.</param>
    /// <param name="Whole">A value with all the plain words that it may have; null for any.</param>
    private sealed record Expectation(CallField Key, List<string> Words, CallValue? Whole)
    {
        public bool IsMetBy(CallContent call)
        {
            var value = call.GetValue(Key);
            return Words.TrueForAll(value.Contains) && (Whole is null || value.PlainWords.All(Whole.Contains));
        }
    }
}
