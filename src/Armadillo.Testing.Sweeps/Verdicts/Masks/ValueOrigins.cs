using System.Security.Cryptography;
using System.Text;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Tells the generated values apart that an action only copies, such as the ids of two customers that <c>Arrange</c> has created. Such a
/// value stands for what is stable in the records that had it before the run.
/// </summary>
/// <remarks>
/// A UUID, or a token of at least 16 characters, is identified by the row in which it was stored before the run. So the sweep notices when
/// the action uses the wrong one of two tenants, and shows the id as <c>*1 (from tenants #3f2a)</c>. This works for the tables that the
/// action reads, writes or refers to, if they have at most 1,000 rows. Two rows that differ only in random values cannot be told apart.
/// </remarks>
internal sealed class ValueOrigins
{
    private const int HashLength = 4;

    /// <summary>A shorter value, such as a name from a faker, may be in another record by chance.</summary>
    private const int MinLength = 16;

    /// <summary>The columns whose generated values are long in all controls.</summary>
    private readonly HashSet<ColumnId> _columns;

    /// <summary>The tables in which the controls have found such values, if each control has read them.</summary>
    private readonly HashSet<string> _tables = [];
    private readonly HashSet<ColumnId> _varying = [];

    /// <param name="groups">The controls, grouped by what they have run.</param>
    public ValueOrigins(List<List<MaskedResult>> groups)
    {
        var controls = groups.SelectMany(group => group).ToList();
        var columns = controls.SelectMany(ListIdentifiers).GroupBy(identifier => identifier.Column, identifier => identifier.Text);
        _columns = [.. columns.Where(texts => texts.All(text => text.Length >= MinLength)).Select(texts => texts.Key)];
        _tables.UnionWith(controls.SelectMany(ListOrigins).Select(record => record.Table.QualifiedName));
        controls.ForEach(control => _tables.IntersectWith(control.Result.Existing.Tables));
        foreach (var group in groups.Where(_ => _tables.Count > 0))
        {
            var unequal = Multisets.FindUnequal(group.ConvertAll(control => ListOrigins(control).SelectMany(ListValues)));
            _varying.UnionWith(unequal.Select(value => value.Column));
        }
    }

    public bool IsEmpty => _tables.Count == 0;

    /// <summary>Returns a cell whose text ends with the origins of its generated parts, such as <c>(from customers #3f2a)</c>.</summary>
    public MaskedCell Apply(MaskedCell cell, FieldUse use)
    {
        if (IsEmpty || !_columns.Contains(use.Column))
        {
            return cell;
        }

        foreach (var part in cell.Generated.Where(part => part.Kind == MaskKind.Identifier))
        {
            var records = use.Run.Result.Existing.Find(part.Text).FindAll(record => _tables.Contains(record.Table.QualifiedName));
            if (records.Count > 0)
            {
                cell = cell with { Text = $"{cell.Text} (from {Describe(records)})", HasOrigin = true };
            }
        }

        return cell;
    }

    private static IEnumerable<(ColumnId Column, string Text)> ListIdentifiers(MaskedResult control) =>
        from row in control.AllRows
        from cell in row.Cells.Concat(row.Headers)
        from part in cell.Generated
        where part.Kind == MaskKind.Identifier
        select (new ColumnId(row.Row.Table.QualifiedName, cell.Field.Column, IsHeader: row.Headers.Contains(cell)), part.Text);

    /// <summary>A time in whole seconds may be the same in two controls by chance.</summary>
    private static IEnumerable<(ColumnId Column, string? Value)> ListValues(ExistingRecord record) =>
        record.Fields.Where(field => ClockTime.Parse(field.Value) is null)
            .Select(field => (new ColumnId(record.Table.QualifiedName, field.Column), field.Value));

    private IEnumerable<ExistingRecord> ListOrigins(MaskedResult control) =>
        ListIdentifiers(control).Where(identifier => _columns.Contains(identifier.Column))
            .SelectMany(identifier => control.Result.Existing.Find(identifier.Text)).Distinct();

    /// <summary>The stable values may be secrets, so only their hash is shown.</summary>
    private string Describe(List<ExistingRecord> records)
    {
        var stable = records.SelectMany(ListValues).Where(value => !_varying.Contains(value.Column)).Select(value => $"{value}");
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', stable.Order(StringComparer.Ordinal))));
        var tables = records.Select(record => record.Table.Name).Distinct().Order(StringComparer.Ordinal);
        return $"{string.Join(", ", tables)} #{Convert.ToHexStringLower(hash)[..HashLength]}";
    }
}
