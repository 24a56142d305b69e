using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>Why a masked value is not compared.</summary>
/// <param name="Reason">Completes "the field, which".</param>
/// <param name="Remedy">How a test removes the blind spot.</param>
internal sealed record Blindness(string Reason, string Remedy)
{
    private const string FixedData = "use fixed test data or an invariant";

    public static Blindness Omitted { get; } = new("only some undisturbed runs have", FixedData);

    public static Blindness Varying { get; } =
        new("has another value in each run, and is not known to be an id, a time or a token", FixedData);

    public static Blindness UnknownChange { get; } = new("changes by another amount in each run", FixedData);

    public static Blindness Replaced { get; } = new("is replaced by a generated value that is not sent or returned", SweepGap.UseInvariant);

    public static Blindness Opaque { get; } = new("has content that cannot be decoded", SweepGap.UseInvariant);
}

/// <summary>A field or header that is not compared.</summary>
/// <param name="Subject">For example <c>wallets.cents</c>.</param>
/// <param name="Blindness">Why.</param>
internal sealed partial record BlindField(string Subject, Blindness Blindness)
{
    /// <summary>Whether it is a credential or a measured time, or a part of the responses that comes and goes, as a cookie does.</summary>
    public bool IsHarmless => (Blindness != Blindness.UnknownChange && GeneratedName().IsMatch(Subject))
        || (Blindness == Blindness.Omitted && Subject.StartsWith($"{ResponseRows.TableName}.", StringComparison.Ordinal));

    /// <summary>What all controls must have in common for the field to count; empty when its reason is enough.</summary>
    public string Evidence { get; init; } = "";

    [GeneratedRegex(
        @"(password|hash|digest|salt|token|stamp|secret|nonce|signature|etag|cookie"
            + @"|(duration|elapsed|latency|took)(_?ms|_?milliseconds)?)\z",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex GeneratedName();
}

/// <summary>
/// Accounts for each masked value that the actions of one control have written, sent or returned. It is harmless if it is a new id, time
/// or token, or if the mask keeps how it has changed. Every other one is a blind spot.
/// </summary>
internal sealed partial class BlindFields
{
    /// <summary>SHA-512 has so many hexadecimal digits. A longer word is rather encrypted or compressed data.</summary>
    private const int MaxTokenLength = 128;

    /// <summary>A number with so many digits is an id that a generator has made, and no amount.</summary>
    private const int MinIdDigits = 10;

    private const string ExpiryField = "expires";

    private readonly Control _control;
    private readonly MaskedResult _result;

    /// <summary>The values of the primary and foreign keys.</summary>
    private readonly HashSet<string?> _ids;

    /// <summary>The keys of new records, without their prefixes.</summary>
    private readonly HashSet<string> _newKeys;

    /// <summary>The rows in which each generated text appears, apart from the old states of records.</summary>
    private readonly ILookup<string, MaskedRow> _users;

    /// <summary>The records as the action before the last has left them.</summary>
    private readonly ILookup<string, ResultRow> _earlierRecords;

    private BlindFields(Control control, MaskedResult result)
    {
        (_control, _result) = (control, result);
        var rows = control.Result.Rows;
        _ids = [.. rows.SelectMany(row => row.Table.KeyFields.Concat(row.Table.References.Keys).Select(row.GetValue))];
        _newKeys = [.. rows.Where(row => row is { Kind: RowKind.Added, Counterpart: null }).SelectMany(ListKeysWithoutPrefix)];
        _users = result.AllRows.Where(row => row.Row.Kind != RowKind.Removed)
            .SelectMany(row => row.Cells.Concat(row.Headers).SelectMany(cell => cell.Generated), (row, part) => (row, part.Text))
            .Distinct().ToLookup(use => use.Text, use => use.row);
        _earlierRecords = (control.Previous?.Rows ?? []).Where(row => row is { Kind: RowKind.Added, Table.KeyFields.Count: > 0 })
            .ToLookup(GetKey);
    }

    /// <summary>Returns each field once. A token may look like anything by chance, so all controls of an order must agree.</summary>
    public static List<BlindField> Find(AllowedResults allowed)
    {
        var found = new List<BlindField>();
        foreach (var order in allowed.MaskedControls.Where(entry => !entry.Control.HasRestart).GroupBy(entry => entry.Control.Order))
        {
            var controls = order.Select(entry => new BlindFields(entry.Control, entry.Masked)).ToList();
            var lists = controls.ConvertAll(control => control.List(allowed).ToList());
            var common = lists.Select(fields => fields.Select(field => (field.Subject, field.Evidence)))
                .Aggregate((ones, others) => ones.Intersect(others)).ToHashSet();
            found.AddRange(lists[0].Where(field => common.Contains((field.Subject, field.Evidence))));
            found.AddRange(controls.SelectMany(control => control.ListOmitted(allowed)));
        }

        return [.. found.DistinctBy(field => field.Subject).OrderBy(field => field.Subject, StringComparer.Ordinal)];
    }

    private static string GetKey(ResultRow row) => string.Join('\n', row.Table.KeyFields.Select(row.GetValue).Prepend(row.Source));

    private static IEnumerable<string> ListKeysWithoutPrefix(ResultRow row) =>
        from key in row.Table.KeyFields.Select(row.GetValue).OfType<string>()
        let prefix = row.Table.KeyPrefix
        where prefix is not null && key.StartsWith(prefix, StringComparison.Ordinal)
        select key[prefix.Length..];

    private static string Name(ResultRow row, Field field) => $"{row.Table.Name}.{field.Column}";

    private static bool IsNumber(string? text) => decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _);

    /// <summary>Without its hyphens, only its version and variant tell a UUID from a hash.</summary>
    private static bool IsUuid(string text) => Guid.TryParseExact(text, "D", out _)
        || (Guid.TryParseExact(text, "N", out var id) && id is { Version: 4 or 7, Variant: >= 8 and <= 11 });

    /// <summary>ASP.NET Core's cookies and links have tokens of its Data Protection. In a record, such a value is rather data.</summary>
    private static bool IsProtectedToken(string text, Place place) =>
        place.Row.Row.Kind != RowKind.Added && text.StartsWith("CfDJ8", StringComparison.Ordinal);

    private IEnumerable<MaskedRow> ListWritten(AllowedResults allowed)
    {
        var isOwn = allowed.Background.GetFilter(_control.Result);
        return _result.AllRows.Where(row => row.Row.Kind != RowKind.Removed && (row.Row.Kind != RowKind.Added || isOwn(row.Row)));
    }

    private IEnumerable<BlindField> ListOmitted(AllowedResults allowed) =>
        from row in ListWritten(allowed)
        let before = new OtherState(row.Row.Counterpart ?? [])
        from field in allowed.Masks.ListOmitted(row.Row)
        where !before.Has(field)
        select new BlindField(Name(row.Row, field), Blindness.Omitted);

    private IEnumerable<BlindField> List(AllowedResults allowed)
    {
        foreach (var row in ListWritten(allowed))
        {
            var before = new OtherState(row.Row.Counterpart ?? _earlierRecords[GetKey(row.Row)].FirstOrDefault()?.Fields ?? []);
            var after = new OtherState(row.Row.Fields);
            foreach (var (cell, isHeader) in row.Cells.Select(cell => (cell, false)).Concat(row.Headers.Select(cell => (cell, true))))
            {
                if (cell.Generated.Count == 0 || cell.KeepsChange || before.Has(cell.Field))
                {
                    continue;
                }

                // A new element of an array has only taken the position of another.
                var old = cell.Field with { Value = before.GetValue(cell.Field.Name) };
                var place = new Place(row, cell, after.Has(old) ? null : old.Value, isHeader || row.Row.Kind == RowKind.Response);
                foreach (var field in cell.Generated.SelectMany(part => Examine(part, place)))
                {
                    yield return field;
                }
            }
        }
    }

    private IEnumerable<BlindField> Examine(GeneratedPart part, Place place)
    {
        var subject = Name(place.Row.Row, place.Cell.Field);
        var isHarmless = part.Kind is MaskKind.NewKey or MaskKind.Time or MaskKind.Signature or MaskKind.Revision
            || (part.Kind == MaskKind.Identifier && _newKeys.Contains(part.Text));
        if (part.Kind == MaskKind.WholeValue)
        {
            return [new BlindField(subject, Blindness.Varying)];
        }

        if (isHarmless || _ids.Contains(part.Text) || IsUuid(part.Text) || IsProtectedToken(part.Text, place))
        {
            return [];
        }

        if (FindBlindness(part.Text, place) is { } blindness)
        {
            return [new BlindField(subject, blindness)];
        }

        // A token has nothing in common with that of another run.
        var isWord = !IsNumber(part.Text) && ClockTime.Parse(part.Text) is null;
        var traces = isWord ? TokenContent.ListTraces(part.Text) : [];
        return traces.Select(trace => new BlindField(subject, Blindness.Opaque) { Evidence = trace });
    }

    /// <returns>Null for a new id, time or token.</returns>
    private Blindness? FindBlindness(string part, Place place)
    {
        var value = place.Cell.Field.Value!;
        if (ContentBuffer.IsHash(value))
        {
            return Blindness.Opaque;
        }

        if (ClockTime.Parse(part) is not null)
        {
            // Its distance from the run is random. A cache does that on purpose, and elsewhere it is test data.
            if (place.Row.Row.Table.CacheKeyField is not null && place.Cell.Name == ExpiryField)
            {
                return null;
            }

            return ClockTime.Parse(place.OldValue) is null ? Blindness.Varying : Blindness.UnknownChange;
        }

        if (IsNumber(part))
        {
            if (IsNumber(place.OldValue))
            {
                return Blindness.UnknownChange;
            }

            var isId = part.Length >= MinIdDigits && part.All(char.IsAsciiDigit);
            return isId ? null : Blindness.Varying;
        }

        if (part.Length < FieldVariation.MinIdentifierLength || !part.Any(char.IsLetter) || PlainWord().IsMatch(part))
        {
            return Blindness.Varying;
        }

        if (part.Length > MaxTokenLength && !place.MayHaveLongTokens)
        {
            return Blindness.Opaque;
        }

        // A new token that replaces another cannot be told from encrypted data that has changed, unless it is also handed out.
        var isReplaced = place.OldValue is { } old && 2 * old.Length >= part.Length && !value.Contains(old, StringComparison.Ordinal)
            && !old.Contains(part, StringComparison.Ordinal);
        var isHandedOut = _users[part].Any(row => row.Row.Kind is RowKind.Sent or RowKind.Response);
        return isReplaced && !isHandedOut ? Blindness.Replaced : null;
    }

    /// <summary>A name or a state, as test data and random choices have them, or a number with a unit.</summary>
    [GeneratedRegex(
        @"\A([A-Z]?[a-z]{2,}([._-]?[A-Z][a-z]{2,}|[._-][a-z]{2,})*|[A-Z]{2,}(_[A-Z]{2,})+"
            + @"|[0-9.:]+[a-z]{1,2}|([A-Z]{3})?[0-9]+\.[0-9]{2}([A-Z]{3})?)\z",
        RegexOptions.ExplicitCapture)]
    private static partial Regex PlainWord();

    /// <summary>Where a masked value stands.</summary>
    /// <param name="Row">Its row.</param>
    /// <param name="Cell">Its field.</param>
    /// <param name="OldValue">What the field had before; null for nothing.</param>
    /// <param name="MayHaveLongTokens">Whether it is a header or a response, in which cookies and access tokens travel.</param>
    private sealed record Place(MaskedRow Row, MaskedCell Cell, string? OldValue, bool MayHaveLongTokens);
}
