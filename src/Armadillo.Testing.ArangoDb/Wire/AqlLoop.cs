using System.Text;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>The documents that a query takes from one collection. Each filter on their variable narrows them.</summary>
/// <param name="collection">The collection.</param>
/// <param name="depth">The number of brackets around the loop.</param>
internal sealed class AqlLoop(string collection, int depth)
{
    private const int MaxFilterLength = 16_000;

    private readonly Dictionary<string, string> _conditions = [];
    private readonly StringBuilder _filter = new();
    private int _filterCount;

    public string Collection => collection;

    public int Depth => depth;

    /// <summary>Whether something restricts the documents that the text of the filter lacks.</summary>
    public bool IsFilterUnknown { get; set; }

    /// <summary>Whether the query updates or removes these documents.</summary>
    public bool IsModified { get; set; }

    public void AddCondition(string attribute, string value)
    {
        if (attribute == DocumentAccess.Id)
        {
            (attribute, value) = (DocumentAccess.Key, DocumentAccess.ToKey(value));
        }

        // Each write changes the revision, so two revisions do not mean two documents.
        if (attribute != DocumentAccess.Revision)
        {
            _conditions[attribute] = value;
        }

        Add(DocumentAccess.WriteCondition(attribute, value));
    }

    /// <summary>Adds an expression that the documents must meet.</summary>
    /// <param name="text">The query.</param>
    /// <param name="expression">The expression.</param>
    /// <param name="variable">The variable that stands for the documents.</param>
    public void AddFilter(AqlText text, TokenSpan expression, string variable)
    {
        if (_filter.Length > MaxFilterLength)
        {
            return;
        }

        if (text.Split(expression, "==") is [var left, var right] && (TryAddCondition(left, right) || TryAddCondition(right, left)))
        {
            return;
        }

        Add(string.Join(' ', Enumerable.Range(expression.Start, expression.Length).Take(MaxFilterLength).Select(Write)));

        bool TryAddCondition(TokenSpan attribute, TokenSpan constant)
        {
            if (FindAttribute(text, attribute, variable) is not { } path || text.FindConstant(constant) is not { } value)
            {
                return false;
            }

            AddCondition(path, value);
            return true;
        }

        string Write(int index) => text[index] switch
        {
            { IsValue: true } value => $"'{value.Text}'",
            { IsName: true } name when name.Text == variable && !text[index - 1].Is(".") => "CURRENT",
            var other => other.Text,
        };
    }

    public TableAccess ToAccess(TableAccessKind kind) => new(kind, collection)
    {
        Filter = IsFilterUnknown || _filter.Length > MaxFilterLength ? null : _filter.ToString(),
        Conditions = new Dictionary<string, string>(_conditions),
        HasFurtherCondition = IsFilterUnknown || _filterCount > Math.Min(1, _conditions.Count),
    };

    /// <summary>Reads <c>variable.address.city</c>; null for any other expression.</summary>
    private static string? FindAttribute(AqlText text, TokenSpan span, string variable)
    {
        var tokens = Enumerable.Range(span.Start, span.Length).Select(index => text[index]).ToList();
        var isPath = tokens.Count % 2 == 1 && tokens.Index().All(token => token.Index % 2 == 0 ? token.Item.IsName : token.Item.Is("."));
        return isPath && tokens.Count > 1 && tokens[0].Text == variable ? string.Concat(tokens.Skip(2).Select(token => token.Text)) : null;
    }

    private void Add(string filter) => _filter.Append(_filterCount++ > 0 ? " AND " : "").Append(filter);
}
