using System.Text.RegularExpressions;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Brokers deliver at least once, so every consumer must cope with a copy.</summary>
internal sealed class RepeatedMessage() : RowTolerance(SweepTolerances.RepeatedMessage)
{
    public override Acceptance? Explain(RowDifference difference, Comparison comparison)
    {
        if (comparison.FindCopyAfterFailure(difference) is not { } copy || difference.Row.Delivery!.Method is not null)
        {
            return null;
        }

        return Accept($"{difference.Row.Subject} was sent again{copy.DescribeDifferences()}; its consumers must drop the copy");
    }
}

/// <summary>A receiver recognizes a copy by its idempotency key, if the key has a value.</summary>
internal sealed partial class IdempotencyKey() : RowTolerance(SweepTolerances.IdempotencyKey)
{
    public override Acceptance? Explain(RowDifference difference, Comparison comparison)
    {
        if (comparison.FindRepetition(difference) is not { IsCopy: true } copy || !difference.Row.Fields.Any(HasKey))
        {
            return null;
        }

        return Accept(
            $"{difference.Row.Subject} was sent again with the same idempotency key{copy.DescribeDifferences()}; "
            + "the receiver must honor it");
    }

    public static bool IsKeyName(string name) => KeyName().IsMatch(name);

    public static bool HasKey(Field field)
    {
        if (string.IsNullOrWhiteSpace(field.Value))
        {
            return false;
        }

        if (IsKeyName(field.Name))
        {
            return field.Value is not ("null" or "undefined" or "{}" or "[]") && field.Value != $"{Guid.Empty}";
        }

        return field.Name is SentRows.QueryField or "body" && KeyParameter().IsMatch(field.Value);
    }

    [GeneratedRegex(@"idempoten(cy|ce|t)[ _-]?(key|token|id)\z", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex KeyName();

    [GeneratedRegex(@"(\A|&)idempoten(cy|ce|t)[_-]?(key|token|id)=[^&]", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex KeyParameter();
}

/// <summary>HTTP defines GET as safe, and the test knows further calls that may be repeated.</summary>
internal sealed class SafeCall() : RowTolerance(SweepTolerances.SafeCall)
{
    public override Acceptance? Explain(RowDifference difference, Comparison comparison)
    {
        if (difference.Row.Delivery is { IsSafe: true })
        {
            return Accept($"{difference.Row.Subject} was sent more often, less often or with other values; it must change nothing");
        }

        if (comparison.FindRepetition(difference) is not { } repetition || !comparison.Calls.IsSafeToRepeat(difference.Row))
        {
            return null;
        }

        return Accept($"{difference.Row.Subject} was sent again{repetition.DescribeDifferences()}; the test calls that safe");
    }
}

/// <summary>HTTP defines PUT and DELETE as idempotent, but a stub does not show whether the real receiver is.</summary>
internal sealed class IdempotentMethod() : RowTolerance(SweepTolerances.IdempotentMethod)
{
    public override Acceptance? Explain(RowDifference difference, Comparison comparison)
    {
        if (comparison.FindCopyAfterFailure(difference) is not { } copy || difference.Row.Delivery!.Method is not ("PUT" or "DELETE"))
        {
            return null;
        }

        return Accept($"{difference.Row.Subject} was sent again{copy.DescribeDifferences()}; the receiver must not apply both");
    }
}

/// <summary>The relay of an outbox cannot avoid a copy, and its receiver can recognize one by the id in the path.</summary>
internal sealed class RelayedCall() : RowTolerance(SweepTolerances.RelayedCall)
{
    public override Acceptance? Explain(RowDifference difference, Comparison comparison)
    {
        if (comparison.FindCopyAfterFailure(difference) is not { } copy || !IsSentByJob(difference.Row, comparison.Allowed))
        {
            return null;
        }

        var request = difference.Masked.Find(SentRows.RequestField);
        if (request is not { Text: [.., '/', MaskedCell.Linked] } || !comparison.NewSymbols.Contains(request.Symbols[^1]))
        {
            return null;
        }

        return Accept(
            $"a background job sent {difference.Row.Subject} again{copy.DescribeDifferences()}; "
            + "the receiver must drop the copy by the id in its path");
    }

    /// <summary>An action that waits for a call never returns before it.</summary>
    private static bool IsSentByJob(ResultRow call, AllowedResults allowed) =>
        allowed.OwnRows.Any(row => row.Row.Source == call.Source && row.Row.Delivery!.IsLate);
}
