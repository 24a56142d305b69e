using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>What is left of a response without its values: where it redirects to, the names of its fields, the words of its text.</summary>
internal sealed partial class ResponseForm
{
    /// <summary>The fields, and the words of the texts. A word may be a part of a secret, so only its label is shown.</summary>
    private readonly HashSet<(string Label, string Word)> _marks = [];
    private readonly HashSet<string> _trueFields = [];
    private readonly HashSet<string> _falseFields = [];

    public ResponseForm(MaskedRow response)
    {
        foreach (var cell in response.Cells.Where(cell => cell.Name != ResponseRows.StatusField))
        {
            if (cell.Text is "true" or "false")
            {
                (cell.Text == "true" ? _trueFields : _falseFields).Add(cell.Name);
                _marks.Add((cell.Field.Column, ""));
            }
            else if (cell.Name is ResponseRows.LocationField or ResponseRows.ValueField)
            {
                var label = cell.Name == ResponseRows.LocationField ? "another Location" : "another text";
                _marks.UnionWith(Word().Matches(cell.Text).Select(word => (label, word.Value)));
            }
            else if (cell.Field.Value is not (null or "[]" or "{}"))
            {
                _marks.Add((cell.Field.Column, ""));
            }
        }
    }

    /// <summary>Returns what this response has and another lacks, such as a field <c>error</c>, or a flag that has become false.</summary>
    public IEnumerable<string> ListNewMarks(ResponseForm other) =>
        _marks.Except(other._marks).Select(mark => mark.Label).Distinct()
            .Concat(_falseFields.Intersect(other._trueFields).Select(name => $"{name}=false"));

    /// <summary>Returns whether this response says something else than another, and not only more or less.</summary>
    public bool Replaces(ResponseForm other) =>
        _marks.Except(other._marks).Any() && (other._marks.Count == 0 || other._marks.Except(_marks).Any());

    [GeneratedRegex(@"\b\p{L}{2,}\b")]
    private static partial Regex Word();
}
