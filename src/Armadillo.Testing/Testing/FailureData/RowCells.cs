using System.Globalization;
using System.Text;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Records;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.FailureData;

/// <summary>Prepares the values of a changed row for display: without secrets and seeded values, short, and on one line.</summary>
internal sealed class RowCells(SecretMask mask)
{
    private const int MaxValueLength = 200;

    /// <summary>No more of a value is searched for secrets, or can be shown.</summary>
    private const int MaxExaminedLength = 20_000;

    /// <summary>What remains of the common beginning of two long values.</summary>
    private const int ContextLength = 20;

    private static readonly Value _omitted = new(SecretMask.CutMark, IsData: false);

    /// <summary>Returns the cells of a row's key, and then those that the test has written.</summary>
    public IEnumerable<RowCell> List(TableChanges table, ChangedRow row)
    {
        var (before, after) = (ToValues(row.Before), ToValues(row.After));
        var seeded = row.Before is null ? table.Seeded : new SeededValues([row.Before]);
        var secrets = new SecretFields(table.Table, [.. row.Before ?? [], .. row.After ?? []]);
        return after.Keys.Union(before.Keys).Where(name => IsKey(name) || (row.After is not null && Differs(name)))
            .OrderBy(name => !IsKey(name)).ThenBy(IsSeeded)
            .Select(name => new RowCell(Escape(mask.Shorten(name, MaxValueLength)), IsKey(name), Show(name)));

        bool IsKey(string name) => table.Table.KeyFields.Contains(name);

        bool IsSeeded(string name) => !IsKey(name) && seeded.Contains(new Field(name, after.GetValueOrDefault(name)));

        bool Differs(string name) => before.TryGetValue(name, out var old) != after.TryGetValue(name, out var current) || old != current;

        BundleCell Show(string name)
        {
            var value = OmitIf(IsSeeded(name), Hide(row.After is null ? before : after, name, secrets));
            if (row.Change != RowChange.Changed || !Differs(name))
            {
                return new BundleCell(Format(value, skippedLength: 0));
            }

            var old = Hide(before, name, secrets);
            var commonLength = old.Text.AsSpan().CommonPrefixLength(value.Text);
            var skippedLength = commonLength > MaxValueLength / 2 ? commonLength - ContextLength : 0;
            return new BundleCell(Format(value, skippedLength)) { Before = OmitIf(isOmitted: true, old).Text };
        }
    }

    /// <summary>Writes line breaks and invisible characters as escapes, so that no value can pose as a line of the output.</summary>
    public static string Escape(string text)
    {
        var escaped = new StringBuilder();
        foreach (var rune in text.EnumerateRunes())
        {
            var isInvisible = Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control or UnicodeCategory.Format
                or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator or UnicodeCategory.OtherNotAssigned;
            escaped.Append(rune.Value switch
            {
                '\n' => @"\n",
                '\r' => @"\r",
                '\t' => @"\t",
                _ when isInvisible => string.Create(CultureInfo.InvariantCulture, $@"\u{rune.Value:x4}"),
                _ => rune.ToString(),
            });
        }

        return escaped.ToString();
    }

    private static Value OmitIf(bool isOmitted, Value value) => isOmitted && value.IsData ? _omitted : value;

    private static Dictionary<string, string?> ToValues(IReadOnlyList<Field>? fields) =>
        (fields ?? []).DistinctBy(field => field.Name).ToDictionary(field => field.Name, field => field.Value);

    private static string Format(Value value, int skippedLength)
    {
        if (!value.IsData)
        {
            return value.Text;
        }

        var text = skippedLength > 0 ? SecretMask.CutMark + value.Text[skippedLength..] : value.Text;
        text = text.Length > MaxValueLength ? text[..MaxValueLength] + SecretMask.CutMark : text;
        var needsQuotes = text is "" or "NULL" or "(missing)" || text.Any(c => char.IsWhiteSpace(c) || c is ',' or '"' or '\\');
        return needsQuotes ? $"\"{Escape(text.Replace(@"\", @"\\").Replace("\"", "\\\""))}\"" : Escape(text);
    }

    private Value Hide(Dictionary<string, string?> values, string name, SecretFields secrets)
    {
        if (!values.TryGetValue(name, out var text))
        {
            return new Value("(missing)", IsData: false);
        }

        if (text is null)
        {
            return new Value("NULL", IsData: false);
        }

        if (secrets.IsSecret(name, text))
        {
            return new Value(SecretText.Mask, IsData: false);
        }

        text = mask.Apply(text.Length > MaxExaminedLength ? text[..MaxExaminedLength] + SecretMask.CutMark : text);

        // An object id looks like a token, and is what a developer searches for.
        return new Value(name.EndsWith("$oid", StringComparison.Ordinal) ? text : PossibleSecrets.Hide(field: "", text), IsData: true);
    }

    /// <param name="Text">The text to show.</param>
    /// <param name="IsData">False for a word that stands for a value.</param>
    private readonly record struct Value(string Text, bool IsData);
}

/// <summary>One value of a changed row.</summary>
internal sealed record RowCell(string Column, bool IsKey, BundleCell Content);
