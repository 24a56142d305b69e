using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>What the name of a file or subfolder says, whatever the tool is.</summary>
internal static partial class MigrationNames
{
    public const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    /// <summary>Whether the name begins with a number, also as in <c>v2</c> and <c>Script0001</c>.</summary>
    public static bool IsNumbered(string name) => LeadingNumber().IsMatch(name);

    /// <summary>Returns the digits with which a name begins; empty when it is not numbered.</summary>
    public static string GetDigits(string name) => LeadingNumber().Match(name).Groups["digits"].Value;

    /// <summary>Returns the number with which a name begins; -1 when it is not numbered.</summary>
    public static BigInteger GetNumber(string name) =>
        GetDigits(name) is { Length: > 0 } digits ? BigInteger.Parse(digits, CultureInfo.InvariantCulture) : -1;

    /// <summary>Returns a key whose text order puts 2 before 10.</summary>
    public static string GetNaturalKey(string name) => Digits().Replace(name, number => number.Value.TrimStart('0').PadLeft(20, '0'));

    /// <summary>Returns a key for all the numbers with which a name begins, as in <c>1.2_name</c> and <c>2025-01-31-name</c>.</summary>
    public static string GetVersion(string name) => GetNaturalKey(LeadingNumbers().Match(name).Value);

    /// <summary>Whether the names count 1, 2, 10, or 1.2, 1.10. Nobody names files so for a tool that sorts them as text.</summary>
    public static bool CountWithoutPadding(IEnumerable<string> names)
    {
        const int DateLength = 8;
        var counters = names.Where(name => GetDigits(name).Length is > 0 and < DateLength).Order(StringComparer.Ordinal)
            .Select(name => GetVersion(name.Split('-', '_')[0])).ToList();
        return !counters.SequenceEqual(counters.Order(StringComparer.Ordinal));
    }

    /// <summary>Whether a subfolder is named like one that holds something else than the migrations, such as <c>archive</c>.</summary>
    public static bool IsSideFolder(string relativePath) => SideFolder().IsMatch(relativePath);

    /// <summary>Whether a file is a script in another language, or is compressed in a format that .NET cannot read.</summary>
    public static bool IsUnsupportedScript(string name) => UnsupportedScript().IsMatch(name);

    /// <summary>Whether a file that is no <c>.sql</c> file may still fill a database.</summary>
    public static bool MayHoldSql(string name) => OtherSqlFile().IsMatch(name);

    /// <summary>Whether a file holds the rows of a table.</summary>
    public static bool IsTable(string name) => TableFile().IsMatch(name);

    /// <summary>Whether a file is the kind of code that configures, embeds or starts a migration tool.</summary>
    public static bool IsProjectCode(string name) => ProjectCode().IsMatch(name);

    /// <summary>Joins names for a message, which shows only the first ones.</summary>
    public static string Join<T>(IReadOnlyCollection<T> names)
    {
        const int MaxCount = 10;
        var shown = string.Join(", ", names.Take(MaxCount));
        return names.Count > MaxCount ? $"{shown} and {names.Count - MaxCount} more" : shown;
    }

    [GeneratedRegex("^((v|m|script|migration)[_ -]?)?(?<digits>[0-9]+)", Options)]
    private static partial Regex LeadingNumber();

    [GeneratedRegex(@"[0-9]+([._-][0-9]+(?![0-9a-z]))*", Options)]
    private static partial Regex LeadingNumbers();

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();

    [GeneratedRegex(
        "(^|[/_ -])(archive|old|legacy|backup|deprecated|obsolete|squashed|down|undo|rollback|revert|seed|test|fixture|sample|example"
        + "|manual|draft|pending|dev|optional)(s|d)?($|[/_ -])",
        Options)]
    private static partial Regex SideFolder();

    [GeneratedRegex(
        @"(?<!_test|\.d|\.test|\.spec)\.(sh|bash|ps1|cmd|bat|py|rb|php|go|[cm]?[jt]s|java|kt|class|sql\.(xz|zst|bz2))$", Options)]
    private static partial Regex UnsupportedScript();

    [GeneratedRegex(@"\.(sql\.(gz|xz|zst|bz2|zip|tmpl|tpl|template|j2|jinja2?|erb)|psql|pgsql|mysql|ddl|dump|backup|sh)$", Options)]
    private static partial Regex OtherSqlFile();

    [GeneratedRegex(@"\.[ct]sv(\.gz)?$", Options)]
    private static partial Regex TableFile();

    [GeneratedRegex(
        @"\.(go|java|kt|class)$|config\.|^(index|__init__|env|knexfile|schema|relations|run|runner|(run[_-]?)?migrat(e|or|ions?))\.",
        Options)]
    private static partial Regex ProjectCode();
}
