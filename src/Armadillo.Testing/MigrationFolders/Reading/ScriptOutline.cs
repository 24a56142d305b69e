using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>
/// What a script creates, uses and removes, as evidence where file names do not decide. Only <see cref="MayDropIndirectly"/> reads
/// strings and function bodies. Names are in upper case, without quotes and without the schema <c>public</c>. A capital
/// letter in quotes is in lower case, because <c>"Users"</c> is not <c>users</c>.
/// </summary>
internal sealed partial class ScriptOutline
{
    private const string Name = @"(?<name>[\w.\x80-\xFF]+)";
    private const string Kind = "(TABLE|(MATERIALIZED )?VIEW|(UNIQUE )?INDEX|FUNCTION|PROCEDURE|TYPE|TRIGGER|SEQUENCE|COLUMN|CONSTRAINT)";

    private readonly string _sql;
    private readonly string _code;

    public ScriptOutline(string text)
    {
        _sql = DownSections.RemoveAny(text, refusesDoubt: false);
        _code = FromInExpression().Replace(Normalize(_sql), "${start}");
    }

    public HashSet<string> CreatedTables => field ??= FindNames(TableCreation());

    /// <summary>The tables whose creation fails if they exist.</summary>
    public HashSet<string> NewTables => field ??= FindNames(UnconditionalTableCreation());

    /// <summary>The created tables that the script does not drop again. Partitions, which go with their parent, are left out.</summary>
    public HashSet<string> RemainingTables => field ??= FindRemainingTables();

    /// <summary>Objects of any kind, including columns.</summary>
    public HashSet<string> Created => field ??= FindNames(Creation());

    /// <summary>Objects of any kind that are dropped or renamed.</summary>
    public HashSet<string> Dropped => field ??= FindNames(Drop());

    /// <summary>The tables and views that must exist.</summary>
    public HashSet<string> Used => field ??= [.. FindNames(Use()).Except(FindNames(CommonTableExpression()))];

    /// <summary>The tables whose rows are copied into another.</summary>
    public HashSet<string> Sources => field ??= FindNames(Source());

    /// <summary>The tables that are dropped or lose all rows.</summary>
    public HashSet<string> Emptied => field ??= FindNames(Emptying());

    public HashSet<string> AddedColumns => field ??= FindNames(ColumnAddition());

    /// <summary>The tables that get rows.</summary>
    public HashSet<string> Filled => field ??= FindNames(Filling());

    /// <summary>The tables that get a primary key, or that a foreign key refers to.</summary>
    public HashSet<string> Keyed => field ??= FindNames(Key());

    public HashSet<string> CreatedSchemas => field ??= FindNames(SchemaCreation());

    /// <summary>The schemas that are dropped, unless the script does more afterwards than to create them again.</summary>
    public HashSet<string> EmptiedSchemas =>
        field ??= Addition().IsMatch(SchemaRenewal().Replace(_code, "")) ? [] : FindNames(SchemaRemoval());

    public bool Adds => EmptiedSchemas.Count == 0 && Addition().IsMatch(_code);

    public bool OnlyRemoves => !Adds && Removal().IsMatch(_code);

    /// <summary>Whether the script creates extensions, schemas or roles, and needs no table.</summary>
    public bool Prepares => Preparation().IsMatch(_code) && Used.Count == 0 && !Removal().IsMatch(_code);

    /// <summary>Whether the script may depend on the default schema, because it names a table without one.</summary>
    public bool HasUnqualifiedTable => CreatedTables.Concat(Used).Any(table => !table.Contains('.', StringComparison.Ordinal));

    /// <summary>Whether the script selects, drops or renames a schema, after which the same name may mean another table.</summary>
    public bool ChangesSchemas => SchemaChange().IsMatch(_code);

    public bool Mentions(string name) => _code.Contains($" {name} ", StringComparison.Ordinal);

    /// <summary>Whether a block, a function or dynamic SQL may drop or rename a table.</summary>
    public bool MayDropIndirectly(string table) => ScriptText.FindTokens(_sql, SqlTokenKind.String)
        .SelectMany(range => IndirectDrop().Matches(_sql[range]))
        .Any(drop => drop.ValueSpan.ContainsAny('%', '|')
            || NonWord().Split(drop.Value).Contains(table.Split('.')[^1], StringComparer.OrdinalIgnoreCase));

    /// <summary>Returns the words and symbols with one space after each. The parts of a qualified name stay together.</summary>
    private static string Normalize(string sql)
    {
        var code = new StringBuilder();
        var position = 0;
        while (position < sql.Length)
        {
            var token = SqlLexer.Read(sql, position, SqlQuoting.DollarQuotes);
            var text = sql.AsSpan(position..token.End);
            if (token.Kind == SqlTokenKind.QuotedName)
            {
                AppendQuotedName(code, text.Trim('"'));
            }
            else if (token.Kind is not (SqlTokenKind.Comment or SqlTokenKind.String) && sql[position] is > ' ' and not '`')
            {
                code.Append(text.ToString().ToUpperInvariant()).Append(' ');
            }

            position = token.End;
        }

        return code.Replace(" . ", ".").Replace(" PUBLIC.", " ").ToString();
    }

    private static void AppendQuotedName(StringBuilder code, ReadOnlySpan<char> name)
    {
        foreach (var character in name)
        {
            code.Append(character switch
            {
                _ when char.IsAscii(character) && !char.IsAsciiLetterOrDigit(character) => '_',
                _ when char.IsAsciiLetterUpper(character) => char.ToLowerInvariant(character),
                _ => char.ToUpperInvariant(character),
            });
        }

        code.Append(' ');
    }

    private HashSet<string> FindRemainingTables()
    {
        var lastDrops = new Dictionary<string, int>();
        foreach (var name in Drop().Matches(_code).SelectMany(match => match.Groups["name"].Captures))
        {
            lastDrops[name.Value] = name.Index;
        }

        var names = TableCreation().Matches(_code).Select(match => match.Groups["name"])
            .Where(name => name.Index > lastDrops.GetValueOrDefault(name.Value, -1))
            .Where(name => !_code.AsSpan(name.Index + name.Length).StartsWith(" PARTITION OF ", StringComparison.Ordinal));
        return [.. names.Select(name => name.Value)];
    }

    private HashSet<string> FindNames(Regex statement) =>
        [.. statement.Matches(_code).SelectMany(match => match.Groups["name"].Captures).Select(name => name.Value)];

    [GeneratedRegex($@"\bCREATE (UNLOGGED )?TABLE (IF NOT EXISTS )?{Name}", RegexOptions.ExplicitCapture)]
    private static partial Regex TableCreation();

    [GeneratedRegex($@"\bCREATE (UNLOGGED )?TABLE (?!IF ){Name}", RegexOptions.ExplicitCapture)]
    private static partial Regex UnconditionalTableCreation();

    [GeneratedRegex(
        $@"\b(CREATE (\w+ ){{0,2}}?{Kind}|ADD( {Kind})?|RENAME TO) (CONCURRENTLY )?(IF NOT EXISTS )?{Name}", RegexOptions.ExplicitCapture)]
    private static partial Regex Creation();

    [GeneratedRegex(
        $@"\b(DROP|RENAME) ({Kind} )?(CONCURRENTLY )?(IF EXISTS )?{Name}( , (?!DROP ){Name})*| {Name} (RENAME TO|SET SCHEMA) ",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Drop();

    [GeneratedRegex(
        $@"\b(ALTER TABLE|INTO|(?<!(ON|DO|FOR|BEFORE|AFTER|OR) )UPDATE|FROM|JOIN|REFERENCES|INDEX (\w+ ){{0,5}}ON) (ONLY )?(?!IF ){Name}",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Use();

    [GeneratedRegex(@"(\bWITH( RECURSIVE)?|\) ,) (?<name>\w+) (\( [\w ,]*\) )?AS (NOT )?(MATERIALIZED )?\(", RegexOptions.ExplicitCapture)]
    private static partial Regex CommonTableExpression();

    [GeneratedRegex(
        $@"\b(INSERT|UPDATE|MERGE|CREATE TABLE|DELETE FROM) ([^;]*? (FROM|JOIN|TABLE|USING) {Name})*[^;]*", RegexOptions.ExplicitCapture)]
    private static partial Regex Source();

    [GeneratedRegex(
        $@"\b(DROP TABLE( IF EXISTS)?|TRUNCATE( TABLE)?( ONLY)?) {Name}( , {Name})*|\bDELETE FROM {Name} (;|$)",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Emptying();

    [GeneratedRegex(
        $@"\bADD (?!(CONSTRAINT|PRIMARY|FOREIGN|UNIQUE|CHECK|INDEX|KEY|VALUE) )(COLUMN )?(IF NOT EXISTS )?{Name}",
        RegexOptions.ExplicitCapture)]
    private static partial Regex ColumnAddition();

    [GeneratedRegex(@"\b(CREATE|INSERT|REPLACE|UPDATE|MERGE|COPY|LOAD|ADD|GRANT|CALL|DO|SOURCE|IR?)\b", RegexOptions.ExplicitCapture)]
    private static partial Regex Addition();

    /// <summary>A script that only lifts constraints or triggers prepares the database for tests, and loses no data.</summary>
    [GeneratedRegex(
        @"\b(DROP(?! (CONSTRAINT|FOREIGN KEY|CHECK|NOT NULL|DEFAULT|TRIGGER|POLICY)\b)|TRUNCATE|DELETE)\b", RegexOptions.ExplicitCapture)]
    private static partial Regex Removal();

    [GeneratedRegex(
        @"\b(?<start>(EXTRACT|SUBSTRING|TRIM|OVERLAY) \( ([^();]|\([^();]*\))*?|IS (NOT )?DISTINCT )\bFROM ", RegexOptions.ExplicitCapture)]
    private static partial Regex FromInExpression();

    [GeneratedRegex($@"\b(INTO( TABLE)?|COPY) {Name}", RegexOptions.ExplicitCapture)]
    private static partial Regex Filling();

    [GeneratedRegex($@"\bTABLE (IF NOT EXISTS |ONLY )?{Name} (?=[^;]*\bPRIMARY KEY )|\bREFERENCES {Name}", RegexOptions.ExplicitCapture)]
    private static partial Regex Key();

    [GeneratedRegex(@"\bCREATE (EXTENSION|SCHEMA|ROLE|USER) ", RegexOptions.ExplicitCapture)]
    private static partial Regex Preparation();

    [GeneratedRegex(@"\b(DROP|RENAME)\s+TABLE\b[^;]*|\bALTER\s+TABLE\b[^;]*\b(RENAME\s+TO|SET\s+SCHEMA)\b", MigrationNames.Options)]
    private static partial Regex IndirectDrop();

    [GeneratedRegex(@"\W+")]
    private static partial Regex NonWord();

    [GeneratedRegex($@"\bCREATE SCHEMA (IF NOT EXISTS )?{Name}", RegexOptions.ExplicitCapture)]
    private static partial Regex SchemaCreation();

    [GeneratedRegex($@"\bDROP SCHEMA (IF EXISTS )?{Name}( , {Name})*", RegexOptions.ExplicitCapture)]
    private static partial Regex SchemaRemoval();

    [GeneratedRegex(@"\b(CREATE SCHEMA|GRANT)\b", RegexOptions.ExplicitCapture)]
    private static partial Regex SchemaRenewal();

    [GeneratedRegex(
        @"\b(SEARCH_PATH(?! (=|TO) PUBLIC (, PG_CATALOG )?;)|USE|(DROP|ALTER) (SCHEMA|DATABASE)) |\\ C(ONNECT)? ",
        RegexOptions.ExplicitCapture)]
    private static partial Regex SchemaChange();
}
