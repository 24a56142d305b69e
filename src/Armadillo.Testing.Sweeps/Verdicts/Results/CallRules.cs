using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>What the test says about the receivers of calls and messages.</summary>
/// <param name="rules">The options of the sweep.</param>
internal sealed class CallRules(VerdictRules rules)
{
    /// <summary>The idempotency keys of PayPal and of OASIS Repeatable Requests, whose names do not say what they are.</summary>
    private static readonly string[] _knownKeyHeaders = ["PayPal-Request-Id", "Repeatability-Request-ID"];

    private readonly ResetExclusions _safeToRepeat = new(rules.SafeToRepeat);

    public bool IsSafeToRepeat(ResultRow row) => _safeToRepeat.Contains(row.CallNames);

    /// <summary>Returns a row with its idempotency key as a field, if one of the declared headers has it.</summary>
    public ResultRow WithIdempotencyKey(ResultRow row)
    {
        var names = rules.IdempotencyHeaders.Concat(_knownKeyHeaders);
        var keys = row.Headers.Where(header => row.Kind == RowKind.Sent && names.Contains(header.Name, StringComparer.OrdinalIgnoreCase))
            .Select(header => header with { Name = SentRows.IdempotencyKeyField }).Except(row.Fields).ToList();
        return keys.Count == 0 ? row : row with { Fields = [.. row.Fields, .. keys] };
    }

    /// <summary>Returns the declarations that apply to none of the rows.</summary>
    public IEnumerable<string> ListUnused(IEnumerable<ResultRow> rows)
    {
        var sent = rows.Where(row => row.Kind == RowKind.Sent).ToList();
        var names = sent.SelectMany(row => row.CallNames).Distinct().ToArray();
        var headers = sent.SelectMany(row => row.Headers).Select(header => header.Name);
        return rules.SafeToRepeat.Where(pattern => !new ResetExclusions([pattern]).Contains(names))
            .Concat(rules.IdempotencyHeaders.Except(headers, StringComparer.OrdinalIgnoreCase));
    }
}
