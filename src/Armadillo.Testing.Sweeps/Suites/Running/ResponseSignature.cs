using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Describes how responses differ from the expected ones. It names no member that differs only because something around it does: the
/// status, the form of the body, the length of a list, or an object that is null.
/// </summary>
internal static class ResponseSignature
{
    public const string OtherStatus = "has another status";

    private const string OtherForm = "has another form of body";

    /// <summary>The shapes of a path besides the length of a list.</summary>
    private const int ValueShape = 0, ObjectShape = -1, AbsentShape = -2;

    /// <param name="differences">The expected and the seen response of each action whose response differs.</param>
    public static string Describe(IEnumerable<RowDifference> differences)
    {
        var (parts, members) = (new SortedSet<string>(StringComparer.Ordinal), new SortedSet<string>(StringComparer.Ordinal));
        var sides = differences.ToLookup(difference => difference.IsExpected);
        foreach (var (expected, seen) in sides[true].Zip(sides[false]))
        {
            var fields = DifferingFields.Find([expected, seen]);
            if (fields.Contains(ResponseRows.StatusField))
            {
                parts.Add(OtherStatus);
                continue;
            }

            var (one, other) = (MeasureShapes(expected.Masked), MeasureShapes(seen.Masked));
            var paths = fields.ConvertAll(name =>
                ListPaths(name).FirstOrDefault(path => GetShape(one, path) != GetShape(other, path), name));
            if (FindOtherForm(one, other) is { } ownMembers)
            {
                parts.Add(OtherForm);
                paths.RemoveAll(ownMembers.Contains);
            }

            members.UnionWith(paths.Select(Field.ToColumn));
        }

        var all = members.Count > 0 || parts.Count == 0 ? parts.Append($"differs in {string.Join(", ", members)}") : parts;
        return string.Join(" and ", all);
    }

    /// <summary>A body that only lacks members of the other is of the same form, as when members that are null are left out.</summary>
    /// <returns>The members that only one body has, if each has such members or one is empty; otherwise null.</returns>
    private static HashSet<string>? FindOtherForm(Dictionary<string, int> one, Dictionary<string, int> other)
    {
        var (ones, others) = (ListMembers(one), ListMembers(other));
        var isOtherForm = (ones.Count == 0) != (others.Count == 0) || !(ones.IsSubsetOf(others) || others.IsSubsetOf(ones));
        ones.SymmetricExceptWith(others);
        return isOtherForm ? ones : null;

        static HashSet<string> ListMembers(Dictionary<string, int> shapes) =>
            [.. shapes.Keys.Select(path => ListPaths(path).First()).Except([ResponseRows.StatusField, ResponseRows.LocationField])];
    }

    /// <summary>Returns the paths that lead to a field: <c>lines</c>, <c>lines[0]</c> and <c>lines[0].price</c>.</summary>
    private static IEnumerable<string> ListPaths(string name) =>
        Enumerable.Range(1, Math.Max(name.Length - 1, 0)).Where(index => name[index] is '.' or '[').Select(index => name[..index])
            .Append(name);

    private static int GetShape(Dictionary<string, int> shapes, string path) => shapes.GetValueOrDefault(path, AbsentShape);

    private static Dictionary<string, int> MeasureShapes(MaskedRow response)
    {
        var shapes = new Dictionary<string, int>();
        foreach (var cell in response.Cells)
        {
            string? parent = null;
            foreach (var path in ListPaths(cell.Name))
            {
                if (shapes.TryAdd(path, ValueShape) && parent is not null)
                {
                    shapes[parent] = path[parent.Length] == '[' ? shapes[parent] + 1 : ObjectShape;
                }

                parent = path;
            }
        }

        return shapes;
    }
}
