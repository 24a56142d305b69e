using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.Postgres.Programs;

namespace Armadillo.Testing.Postgres.Migrations;

/// <summary>A file on which the result of migrations depends: a script, or data that a script copies.</summary>
internal sealed class InputFile
{
    /// <param name="path">The file.</param>
    /// <param name="isMigration">Whether it is a migration, whatever its extension.</param>
    /// <param name="isData">Returns whether psql only copies it.</param>
    public InputFile(string path, bool isMigration, Func<string, bool> isData)
    {
        if (ScriptFile.IsLarge(path))
        {
            using var file = File.OpenRead(path);
            Key = $"\uFFFD{Convert.ToHexStringLower(SHA256.HashData(file))}";
            Text = !isMigration && isData(path) ? "" : SqlFiles.ReadText(path);
            return;
        }

        ReadOnlySpan<byte> bytes = File.ReadAllBytes(path);

        // psql skips the byte order mark of a script. In a file for \copy, it is data.
        var isScript = isMigration || Path.GetExtension(path).Equals(".sql", StringComparison.OrdinalIgnoreCase);
        var hasMark = bytes.StartsWith(Encoding.UTF8.Preamble);
        Text = Encoding.UTF8.GetString(hasMark ? bytes[Encoding.UTF8.Preamble.Length..] : bytes);

        // Invalid bytes all become U+FFFD, and a zero separates the parts of a key. Any other text is its own key, as in earlier releases.
        var isAmbiguous = Text.AsSpan().ContainsAny('\uFFFD', '\0') || (hasMark && !isScript);
        Key = isAmbiguous ? $"\uFFFD{Convert.ToHexStringLower(SHA256.HashData(bytes))}" : Text;
    }

    /// <summary>Its content as UTF-8, only good for finding keywords.</summary>
    public string Text { get; }

    /// <summary>What stands for its content in a cache key. It differs for all files that mean something different.</summary>
    public string Key { get; }
}
