using System.Text.RegularExpressions;
using Armadillo.Testing.Records;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.FailureData;

/// <summary>Decides by names which values of a row are not shown. In doubt it hides, because nobody has declared them.</summary>
internal sealed partial class SecretFields(RecordTable table, IReadOnlyList<Field> row)
{
    /// <summary>A longer text is no name of a setting or a key.</summary>
    private const int MaxNameLength = 200;

    /// <summary>Whether the row has the form of a setting or a cache entry, and its table or its name is that of a secret.</summary>
    private readonly bool _hasSecretValue = row.Any(field => IsValue(field.Name))
        && (NamesSecret(table.Name) || row.Any(field => !IsValue(field.Name) && NamesSecret(field.Value ?? "")));

    /// <summary>A flag or a time only describes a secret, as in <c>password_changed_at</c>.</summary>
    public bool IsSecret(string field, string value) =>
        (NamesSecret(field) || (_hasSecretValue && IsValue(field))) && !FlagOrTime().IsMatch(value);

    private static bool IsValue(string field) => Word().Matches(field.Split('.', '[')[0]) is [.., var last]
        && last.Value.Equals("value", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns whether any of its words ends the name of a secret, as in <c>password_digest</c> or <c>tokens[0]</c>.</summary>
    private static bool NamesSecret(string name) => name.Length <= MaxNameLength && Word().Matches(name)
        .Select(word => name[..(word.Index + word.Length)])
        .Any(beginning => SecretNames.IsSecret(beginning) || SecretNames.IsSecret(beginning.TrimEnd('s')));

    [GeneratedRegex("[A-Z]?[a-z]+|[A-Z]+(?![a-z])")]
    private static partial Regex Word();

    [GeneratedRegex(@"\A(true|false|[0-9]{4}-[0-9]{2}-[0-9]{2}([T ][0-9:.+Z-]+)?|)\z", RegexOptions.ExplicitCapture)]
    private static partial Regex FlagOrTime();
}
