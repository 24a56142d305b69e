using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Explains a finding whose only differences are calls or messages too many. Only the test knows what a receiver does.</summary>
internal sealed class CallAdvice
{
    private readonly List<MaskedRow> _surplus;
    private readonly List<ResentCall> _repetitions = [];

    /// <param name="judgement">The judgement.</param>
    /// <param name="seen">The result of the run.</param>
    public CallAdvice(Judgement judgement, MaskedResult seen)
    {
        var isAboutCalls = judgement.Differences.TrueForAll(row => row is { IsExpected: false, Row.Kind: RowKind.Sent });
        _surplus = isAboutCalls ? judgement.Differences.ConvertAll(row => row.Masked) : [];
        var texts = _surplus.Select(row => row.Text).ToHashSet();
        _repetitions.AddRange(ResentCall.FindAll(seen).Values.Where(repetition => texts.Contains(repetition.Again.Text)));
    }

    /// <summary>Says why a repetition is no copy, which the masked rows do not show.</summary>
    public IEnumerable<string> ListRemarks() => _repetitions.Where(repetition => !repetition.IsCopy)
        .Select(repetition => $"{repetition.Again.Row.Subject} was sent again with another {string.Join(", ", repetition.OtherFields)}.")
        .Distinct();

    /// <param name="options">The name of the type of the options.</param>
    public IEnumerable<string> ListAdvice(string options)
    {
        // A new key for the same call is the bug.
        if (_surplus.Count == 0 || _repetitions.Exists(repetition => repetition.OtherFields.Exists(IdempotencyKey.IsKeyName)))
        {
            yield break;
        }

        var names = string.Join(", ", _surplus.Select(row => SweepText.Quote(row.Row.Delivery!.Name)).Distinct());
        if (_surplus.TrueForAll(row => _repetitions.Exists(repetition => repetition.Again.Text == row.Text)))
        {
            foreach (var header in _repetitions.SelectMany(ListPossibleKeys).Distinct())
            {
                yield return $"If the receiver drops a copy by the header {header}: "
                    + $"new {options} {{ {nameof(SweepOptions.IdempotencyHeaders)} = [{SweepText.Quote(header)}] }}";
            }

            yield return $"If sending it twice does no harm: new {options} {{ {nameof(SweepOptions.SafeToRepeat)} = [{names}] }}";
        }
        else if (_surplus.TrueForAll(row => row.Row.Delivery!.Method == "POST" && !row.Row.Fields.Any(IdempotencyKey.HasKey)))
        {
            yield return $"If it is a query that changes nothing: new {options} {{ {nameof(SweepOptions.Ignore)} = [{names}] }}";
        }
    }

    /// <summary>Returns the headers of a copy that have the same generated value as those of its original.</summary>
    private static IEnumerable<string> ListPossibleKeys(ResentCall repetition) =>
        from header in repetition.Again.Headers
        where repetition.IsCopy && header.Symbols.Count > 0 && repetition.First.Row.Headers.Contains(header.Field)
        where header.Name is not ("authorization" or "cookie" or "content-type" or "traceparent")
        select header.Name;
}
