using System.Security.Cryptography;
using System.Text;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Tells the generated values apart that an action only copies, such as the ids of two customers that <c>Arrange</c> has created. Such a
/// value stands for what is stable in the records that had it before the run.
/// </summary>
internal sealed class ValueOrigins
{
    private const int HashLength = 4;

    /// <summary>The tables in which the controls have found such values, if each control has read them.</summary>
    private readonly HashSet<string> _tables = [];
    private readonly HashSet<ColumnId> _varying = [];

    /// <param name="groups">The controls, grouped by what they have run.</param>
    public ValueOrigins(List<List<MaskedResult>> groups)
    {
        var controls = groups.SelectMany(group => group).ToList();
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
    public MaskedCell Apply(MaskedCell cell, ExistingRecords existing)
    {
        foreach (var part in cell.Generated.Where(part => part.Kind == MaskKind.Identifier && !IsEmpty))
        {
            var records = existing.Find(part.Text).Where(record => _tables.Contains(record.Table.QualifiedName)).ToList();
            if (records.Count > 0)
            {
                cell = cell with { Text = $"{cell.Text} (from {Describe(records)})", HasOrigin = true };
            }
        }

        return cell;
    }

    private static IEnumerable<ExistingRecord> ListOrigins(MaskedResult control) => control.AllRows
        .SelectMany(row => row.Cells.Concat(row.Headers)).SelectMany(cell => cell.Generated).Where(part => part.Kind == MaskKind.Identifier)
        .Select(part => part.Text).Distinct().SelectMany(control.Result.Existing.Find).Distinct();

    /// <summary>A time in whole seconds may be the same in two controls by chance.</summary>
    private static IEnumerable<(ColumnId Column, string? Value)> ListValues(ExistingRecord record) =>
        record.Fields.Where(field => ClockTime.Parse(field.Value) is null)
            .Select(field => (new ColumnId(record.Table.QualifiedName, field.Column), field.Value));

    /// <summary>The stable values may be secrets, so only their hash is shown.</summary>
    private string Describe(List<ExistingRecord> records)
    {
        var stable = records.SelectMany(ListValues).Where(value => !_varying.Contains(value.Column)).Select(value => $"{value}");
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', stable.Order(StringComparer.Ordinal))));
        var tables = records.Select(record => record.Table.Name).Distinct().Order(StringComparer.Ordinal);
        return $"{string.Join(", ", tables)} #{Convert.ToHexStringLower(hash)[..HashLength]}";
    }
}
