using System.Text;

namespace Armadillo.ArangodEmulator.Databases;

/// <summary>Which names may be given: with database.extended-names nearly any text, otherwise letters, digits, _ and -.</summary>
internal sealed record NameRules(bool Extended)
{
    private const int Longest = 256;

    /// <exception cref="DataError">400 and 1208.</exception>
    public void CheckDatabase(string name) =>
        Check("database", name, name.Length > 0 && !name.Contains(':') && Start(name, system: false) && IsAllowed(name, Extended ? 128 : 64));

    /// <exception cref="DataError">400 and 1208.</exception>
    public void CheckCollection(string name, bool system) => Check("collection", name, IsCollection(name, system));

    public bool IsCollection(string name, bool system) => name.Length > 0 && Start(name, system) && IsAllowed(name, Longest);

    /// <exception cref="DataError">400 and 1208.</exception>
    public void CheckView(string name) => Check("view", name, IsCollection(name, system: false));

    /// <exception cref="DataError">400 and 1208.</exception>
    public void CheckIndex(string name) => Check("index", name, name.Length > 0 && StartOfPart(name) && IsAllowed(name, Longest));

    public bool IsAnalyzer(string name) => name.Length > 0 && !name.Contains(':') && StartOfPart(name) && IsAllowed(name, Longest) && !SplitLetters.IsIn(name);

    private static void Check(string kind, string name, bool allowed)
    {
        if (!allowed)
        {
            throw new DataError(400, 1208, $"illegal name: {kind} name invalid");
        }

        if (SplitLetters.IsIn(name))
        {
            throw new DataError(400, 1208, $"{kind} name is not properly UTF-8 NFC-normalized");
        }
    }

    /// <summary>What begins with a digit would be an id, what begins with a dot is hidden in the agency.</summary>
    private bool Start(string name, bool system) => name[0] == '_' ? system : name[0] != '.' && StartOfPart(name);

    private bool StartOfPart(string name) => Extended ? !char.IsAsciiDigit(name[0]) : char.IsAsciiLetter(name[0]);

    private bool IsAllowed(string name, int longest) => Encoding.UTF8.GetByteCount(name) <= longest && (Extended
        ? name.All(static c => c is >= ' ' and not '/') && name[0] != ' ' && name[^1] != ' '
        : name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-'));
}
