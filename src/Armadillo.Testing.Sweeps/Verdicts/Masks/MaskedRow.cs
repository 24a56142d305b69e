using System.Text;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A part of a value that a mask hides.</summary>
/// <param name="Kind">The mask.</param>
/// <param name="Text">The part.</param>
internal readonly record struct GeneratedPart(MaskKind Kind, string Text);

/// <summary>A field with placeholders for its generated parts.</summary>
/// <param name="Field">The field.</param>
/// <param name="Text">What is compared.</param>
/// <param name="Symbols">What each <see cref="Linked"/> of the text stands for. Equal symbols are a reference.</param>
/// <param name="Generated">The parts that are masked.</param>
internal sealed record MaskedCell(Field Field, string Text, IReadOnlyList<string> Symbols, IReadOnlyList<GeneratedPart> Generated)
{
    /// <summary>Stands for a generated part that may be equal to others.</summary>
    public const char Linked = '\uE000';

    /// <summary>Stands for a generated part that equals others only by chance.</summary>
    public const char Unlinked = '\uE001';

    public const string Null = "\uE002";

    /// <summary>The name under which it is compared. In a set, its position may differ from that of its field.</summary>
    public string Name { get => field ?? Field.Name; init; }

    /// <summary>The masks that were applied.</summary>
    public IReadOnlyList<MaskKind> Masks => [.. Generated.Select(part => part.Kind)];

    /// <summary>The element of a set to which it belongs, such as <c>lines[2]</c>; null outside of sets.</summary>
    public string? SetElement { get; init; }

    /// <summary>Whether the text names the records from which a generated part was copied.</summary>
    public bool HasOrigin { get; init; }

    /// <summary>Whether the text says by how much the value has changed.</summary>
    public bool KeepsChange { get; init; }
}

/// <summary>Collects the parts of a <see cref="MaskedCell"/>.</summary>
internal sealed class CellBuilder
{
    private readonly StringBuilder _text = new();
    private readonly List<string> _symbols = [];
    private readonly List<GeneratedPart> _generated = [];

    /// <summary>Returns a text in which no character can be taken for a placeholder.</summary>
    public static string Escape(string text)
    {
        if (!text.AsSpan().ContainsAnyInRange(MaskedCell.Linked, MaskedCell.Null[0]))
        {
            return text;
        }

        return text.Replace("\uE000", @"\uE000").Replace("\uE001", @"\uE001").Replace("\uE002", @"\uE002");
    }

    public void AddLiteral(string text) => _text.Append(Escape(text));

    /// <param name="mask">The mask.</param>
    /// <param name="symbol">Is equal for the parts that refer to the same thing.</param>
    /// <param name="part">The part.</param>
    public void AddLinked(MaskKind mask, string symbol, string part)
    {
        _text.Append(MaskedCell.Linked);
        _symbols.Add(symbol);
        _generated.Add(new GeneratedPart(mask, part));
    }

    /// <param name="mask">The mask.</param>
    /// <param name="part">The part.</param>
    /// <param name="fact">What is still compared, such as <c>(now)</c>.</param>
    public void AddUnlinked(MaskKind mask, string part, string fact = "")
    {
        _text.Append(MaskedCell.Unlinked).Append(fact);
        _generated.Add(new GeneratedPart(mask, part));
    }

    public MaskedCell Build(Field field) => new(field, _text.ToString(), _symbols, _generated);
}

/// <summary>A row whose generated values are masked.</summary>
/// <param name="row">The row.</param>
/// <param name="cells">Its fields, except those that are masked as a whole.</param>
internal sealed class MaskedRow(ResultRow row, IReadOnlyList<MaskedCell> cells)
{
    public ResultRow Row => row;

    public IReadOnlyList<MaskedCell> Cells => cells;

    /// <summary>Its headers. They are no part of its text, because only a tolerance compares them.</summary>
    public IReadOnlyList<MaskedCell> Headers { get; init; } = [];

    /// <summary>Is equal for rows that differ only in generated values. The order of the fields does not matter.</summary>
    public string Text => field ??= $"{row.Kind} {row.Server} {row.Table.QualifiedName}\n{CellText}";

    /// <summary>The same without the place of the row.</summary>
    public string CellText => field ??= string.Join('\n', SortedCells.Select(cell => $"{cell.Name}\0{cell.Text}\0"));

    public IReadOnlyList<string> Symbols => field ??= [.. SortedCells.SelectMany(cell => cell.Symbols)];

    private IEnumerable<MaskedCell> SortedCells => cells.OrderBy(cell => cell.Name, StringComparer.Ordinal);

    public MaskedCell? Find(string? name) => cells.FirstOrDefault(cell => cell.Name == name);
}

/// <summary>A result whose generated values are masked.</summary>
/// <param name="Result">The result.</param>
/// <param name="Rows">Its records, messages and calls.</param>
/// <param name="Responses">For each action; null for one that has not run.</param>
internal sealed record MaskedResult(RunResult Result, IReadOnlyList<MaskedRow> Rows, IReadOnlyList<MaskedRow?> Responses)
{
    public IEnumerable<MaskedRow> AllRows => Rows.Concat(Responses.OfType<MaskedRow>());
}
