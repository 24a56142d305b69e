using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MigrationFolders.Reading;

/// <summary>A file that is about to run, with what its folder and the user say about it.</summary>
/// <param name="Text">Its content; see <see cref="ScriptText"/>.</param>
/// <param name="Settings">What was decided when the folder was read.</param>
/// <param name="Call">The path that the user gave, for the C# in messages.</param>
internal sealed record ScriptSource(string Text, ScriptSettings Settings, FolderCall Call)
{
    /// <summary>Returns the value of a placeholder in the form of <see cref="Text"/>; null when it has none.</summary>
    /// <exception cref="InvalidDataException">The value cannot be written in the encoding of the file.</exception>
    public string? FindValue(string name)
    {
        if (!Settings.Values.TryGetValue(Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(name)), out var value))
        {
            return null;
        }

        if (!Ascii.IsValid(value) && !IsUtf8.Value)
        {
            throw new InvalidDataException($"line 1: the value of '{name}' is not ASCII, so the file must be saved as UTF-8.");
        }

        return Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(value));
    }

    private Lazy<bool> IsUtf8 { get; } = new(() => Utf8.IsValid(Encoding.Latin1.GetBytes(Text)));

    /// <summary>Replaces the placeholders that have a value, and leaves the others as they are.</summary>
    /// <param name="text">The text.</param>
    /// <param name="placeholder">Has the group <c>name</c>.</param>
    public string ReplaceKnown(string text, Regex placeholder) =>
        placeholder.Replace(text, match => FindValue(match.Groups["name"].Value) ?? match.Value);

    /// <summary>Replaces all placeholders. One in a comment needs no value, because it cannot change the database.</summary>
    /// <inheritdoc cref="ReplaceKnown"/>
    /// <exception cref="InvalidDataException">A placeholder has no value.</exception>
    public string ReplaceAll(string text, Regex placeholder)
    {
        using var comments = ScriptText.FindTokens(text, SqlTokenKind.Comment).GetEnumerator();
        var comment = 0..0;
        return placeholder.Replace(text, match =>
        {
            var name = match.Groups["name"].Value;
            if (FindValue(name) is { } value)
            {
                return value;
            }

            while (comment.End.Value <= match.Index && comments.MoveNext())
            {
                comment = comments.Current;
            }

            // MySQL runs the content of /*! and /*M! comments.
            var isInComment = comment.Start.Value <= match.Index && match.Index < comment.End.Value;
            if (isInComment && text.AsSpan(comment) is not (['/', '*', '!', ..] or ['/', '*', 'M', '!', ..]))
            {
                return match.Value;
            }

            throw ScriptText.CreateProblem(
                text,
                match.Index,
                $"the placeholder {match.Value} has no value. Give one: {Call.With(Settings.Tool, name)}. "
                + $"If it is ordinary text, write {Call.With(Settings.Tool, name, match.Value)}.");
        });
    }
}

/// <summary>Everything but its content that decides what a file does. Spec equality compares it.</summary>
/// <param name="Tool">The tool whose rules apply to the content.</param>
internal sealed record ScriptSettings(MigrationTool Tool)
{
    public bool IsToolNamed { get; init; }

    /// <summary>Whether a placeholder without a value is ordinary text.</summary>
    public bool KeepsUnknownPlaceholders { get; init; }

    /// <summary>Whether a configuration file turns off the tool's transaction.</summary>
    public bool DisablesTransaction { get; init; }

    /// <summary>Whether a configuration file turns off the tool's placeholders.</summary>
    public bool DisablesPlaceholders { get; init; }

    /// <summary>The values of the placeholders.</summary>
    public IReadOnlyDictionary<string, string> Values { get; init; } = new Dictionary<string, string>();
}

/// <summary>Writes the line of C# with which the user decides how a folder is read.</summary>
/// <param name="Path">The folder, as the user gave it.</param>
internal sealed record FolderCall(string Path)
{
    public string With(MigrationTool tool) => $"SqlMigration.FromTool(MigrationTool.{tool}, {Quote(Path)})";

    public string With(MigrationTool tool, string placeholder, string value = "...") =>
        $"SqlMigration.FromTool(MigrationTool.{tool}, {Quote(Path)}, "
        + $"new Dictionary<string, string> {{ [{Quote(placeholder)}] = {Quote(value)} }})";

    public string ForFile(string relativePath) => $"SqlMigration.FromFile({Quote(Join(relativePath))})";

    /// <summary>Returns the item of a project file that keeps a file out of the build's output.</summary>
    public string WithoutCopyOf(FolderFile file) => $"<Content Remove=\"{Join(file.RelativePath)}\" />";

    /// <summary>Returns the filter that takes one file out of the result.</summary>
    public static string Without(string relativePath) => $".Where(step => !{Matches(relativePath)}).ToList()";

    /// <summary>Returns the projection that runs one file of the result without the rules of its tool.</summary>
    public static string AsPlainFile(string relativePath) =>
        $".Select(step => {Matches(relativePath)} ? SqlMigration.FromFile(step.Name) : step).ToList()";

    /// <summary>Other subfolders may have a file of the same name.</summary>
    private static string Matches(string relativePath) => $"step.Name.Replace('\\\\', '/').EndsWith({Quote($"/{relativePath}")})";

    private string Join(string relativePath) => $"{Path.TrimEnd('/', '\\')}/{relativePath}";

    private static string Quote(string text) =>
        $"\"{text.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
}
