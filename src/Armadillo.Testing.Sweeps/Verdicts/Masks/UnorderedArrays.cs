using System.Globalization;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>The arrays that are compared as sets. The evidence is that the controls have the same elements in different orders.</summary>
/// <param name="arrays">Their tables and paths, such as <c>lines[]</c>.</param>
internal sealed class UnorderedArrays(IReadOnlyList<ColumnId> arrays)
{
    public IReadOnlyList<ColumnId> Arrays => arrays;

    /// <summary>Returns the fewest arrays whose order explains as much of the controls' disagreement as that of all arrays does.</summary>
    /// <param name="groups">The controls, grouped by what they have run.</param>
    public static UnorderedArrays Learn(List<List<MaskedResult>> groups)
    {
        var sets = groups.SelectMany(group => group).SelectMany(result => result.AllRows).SelectMany(ListArrays).Distinct().ToList();
        if (sets.Count == 0 || CountDisagreements([]) is not (> 0 and var inOrder))
        {
            return new UnorderedArrays([]);
        }

        var least = CountDisagreements(sets);
        if (least >= inOrder)
        {
            return new UnorderedArrays([]);
        }

        foreach (var array in sets.ToList())
        {
            var others = sets.FindAll(other => other != array);
            if (CountDisagreements(others) <= least)
            {
                sets = others;
            }
        }

        return new UnorderedArrays(sets);

        int CountDisagreements(List<ColumnId> candidates) => groups.Sum(new UnorderedArrays(candidates).CountUnequalRows);
    }

    /// <summary>Returns the arrays of a row that have more than one element.</summary>
    public static IEnumerable<ColumnId> ListArrays(MaskedRow row) =>
        from cell in row.Cells
        from position in Field.FindPositions(cell.Field.Name)
        where position.Value != "[0]"
        select new ColumnId(row.Row.Table.QualifiedName, Field.ToColumn(cell.Field.Name[..(position.Index + position.Length)]));

    /// <summary>Returns a row whose sets are sorted by what is compared of their elements.</summary>
    public MaskedRow Apply(MaskedRow row)
    {
        var paths = arrays.Where(array => array.Table == row.Row.Table.QualifiedName).Select(array => array.Column)
            .OrderByDescending(path => path.Length).ToList();
        if (paths.Count == 0)
        {
            return row;
        }

        // The text of an element includes that of its own sets, so those are sorted first.
        var cells = row.Cells.ToList();
        foreach (var path in paths)
        {
            Sort(cells, path);
        }

        return new MaskedRow(row.Row, cells.ConvertAll(cell => WithElement(cell, paths))) { Headers = row.Headers };
    }

    private static void Sort(List<MaskedCell> cells, string path)
    {
        var members = cells.Index().Where(entry => IsIn(entry.Item, path))
            .Select(entry => (entry.Index, entry.Item.Text, Name: ElementName.Of(entry.Item.Name, path))).ToList();
        foreach (var array in members.GroupBy(member => member.Name.Array))
        {
            var elements = array.GroupBy(member => member.Name.Position).OrderBy(
                element => string.Join('\n', element.Select(member => $"{member.Name.Rest}\0{member.Text}").Order(StringComparer.Ordinal)),
                StringComparer.Ordinal);
            foreach (var (position, element) in elements.Index())
            {
                foreach (var (index, _, name) in element)
                {
                    var sorted = string.Create(CultureInfo.InvariantCulture, $"{name.Array}[{position}]{name.Rest}");
                    cells[index] = cells[index] with { Name = sorted };
                }
            }
        }
    }

    private static MaskedCell WithElement(MaskedCell cell, List<string> innermostFirst)
    {
        if (innermostFirst.Find(path => IsIn(cell, path)) is not { } set)
        {
            return cell;
        }

        var name = ElementName.Of(cell.Name, set);
        return cell with { SetElement = name.Array + name.Position };
    }

    /// <summary>The name of a member may itself contain a pair of brackets.</summary>
    private static bool IsIn(MaskedCell cell, string path) => cell.Field.Column.StartsWith(path, StringComparison.Ordinal)
        && Field.FindPositions(cell.Name).Any(position => Field.ToColumn(cell.Name[..(position.Index + position.Length)]) == path);

    private int CountUnequalRows(List<MaskedResult> controls)
    {
        var runs = controls.ConvertAll(result => result.AllRows.Select(Apply).ToList());
        var texts = Multisets.FindUnequal(runs.ConvertAll(rows => rows.Select(row => row.Text)));
        var links = Multisets.FindUnequal(runs.ConvertAll(rows => LinkNode.Identify(rows).Values.AsEnumerable()));
        return texts.Count + links.Count;
    }

    /// <summary>The name <c>lines[3].price</c> as <c>lines</c>, <c>[3]</c> and <c>.price</c>.</summary>
    private readonly record struct ElementName(string Array, string Position, string Rest)
    {
        public static ElementName Of(string name, string path)
        {
            var position = Field.FindPositions(name).First(match => Field.ToColumn(name[..(match.Index + match.Length)]) == path);
            return new ElementName(name[..position.Index], position.Value, name[(position.Index + position.Length)..]);
        }
    }
}
