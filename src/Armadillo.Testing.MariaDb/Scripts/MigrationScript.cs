using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Scripts;

/// <summary>The bytes of a migration, which the <c>mariadb</c> client runs.</summary>
/// <param name="name">Name for messages.</param>
/// <param name="content">The script.</param>
/// <param name="directory">Where its relative paths start.</param>
internal sealed partial class MigrationScript(string name, byte[] content, string directory)
{
    private static readonly UTF8Encoding _strictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public static MigrationScript FromText(string sql) => new("SQL", _strictUtf8.GetBytes(sql), AppContext.BaseDirectory);

    public static MigrationScript FromFile(string path)
    {
        // Latin-1 maps each byte to one character and back, whatever the real encoding is.
        var text = Encoding.Latin1.GetString(ScriptEncoding.RemoveByteOrderMark(File.ReadAllBytes(path)));
        return new(path, Encoding.Latin1.GetBytes(MigrationFiles.RemoveDownPart(text)), Path.GetDirectoryName(path)!);
    }

    public IReadOnlyList<IncludedFile> FindIncludes() => ScriptIncludes.Find(Encoding.UTF8.GetString(content), directory);

    public async Task RunAsync(ServerContext server, CancellationToken cancellationToken)
    {
        var includes = FindIncludes();
        List<(string Name, byte[] Content)> scripts =
            [(name, content), .. includes.Where(file => file.IsScript).Select(file => (file.Path, File.ReadAllBytes(file.Path)))];
        if (!scripts.Exists(script => ScriptEncoding.NamesOtherEncoding(script.Content)))
        {
            scripts.ForEach(script => ScriptEncoding.ThrowIfInvalid(script.Content, script.Name));
        }

        var isOneBatch = NeedsServerToSplit();
        string[] delimiter = isOneBatch ? [$"--delimiter=$${Guid.NewGuid().ToString("N")[..10]}"] : [];
        string[] sources = server.Product.IsMySql ? ["--loose-commands"] : ["--abort-source-on-error"];
        var command = new ClientCommand(
            server.Product.Client,
            ["--batch", "--show-warnings", .. sources, "--local-infile", .. delimiter, $"--database={server.Database}"])
        {
            OptionsPath = server.MigrationOptionsPath,
            Input = content,
            WorkingDirectory = directory,
            Files = [.. includes.Select(file => file.Path)],
        };
        var result = await new ClientPrograms(server).RunAsync(command, cancellationToken).ConfigureAwait(false);
        var invalidText = scripts.Select(script => ScriptEncoding.FindInvalidLine(script.Content) is { } line
            ? $"{script.Name}, line {line} is the first that is not valid UTF-8. {ScriptEncoding.Remedy}"
            : null);
        if (result.ExitCode != 0)
        {
            var hint = result.Error.Contains("Incorrect string value", StringComparison.Ordinal) ? invalidText.Max()
                : !server.IsSuperuser && MissingGlobalPrivilege().IsMatch(result.Error) ? "Set Superuser to allow this."
                : null;
            throw new InvalidDataException($"{DescribeError(result.Error, isOneBatch)} {hint}".TrimEnd());
        }

        // Dumps turn off the strict mode, in which this would be an error.
        if (ScriptEncoding.FindReplacement(result.Output) is { } warning)
        {
            throw new InvalidDataException($"{name}: the server replaced text. {warning}. {invalidText.Max()}".TrimEnd());
        }
    }

    /// <summary>
    /// Tools such as goose and dbmate send a file as a whole, so their files have <c>BEGIN ... END</c> without <c>DELIMITER</c>. The client
    /// would cut such a block at its first semicolon.
    /// </summary>
    private bool NeedsServerToSplit()
    {
        var code = SqlText.Mask(Encoding.Latin1.GetString(content));
        return BlockEnd().IsMatch(code) && !DelimiterCommand().IsMatch(code);
    }

    /// <summary>The client prints the statement before the error, and knows no name for its standard input.</summary>
    private string DescribeError(string errors, bool isOneBatch)
    {
        if (Error().Matches(errors) is not [var error, ..])
        {
            return $"{name}: {errors}";
        }

        var file = error.Groups["file"] is { Success: true } included ? Path.GetFullPath(included.Value, directory) : name;
        var line = isOneBatch ? "" : $", line {error.Groups["line"]}";
        return $"{file}{line}: {error.Groups["code"]}: {errors[(error.Index + error.Length)..].ReplaceLineEndings(" ")}";
    }

    [GeneratedRegex("^ERROR (1227|1419) ", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex MissingGlobalPrivilege();

    [GeneratedRegex(@";\s*END\b", RegexOptions.IgnoreCase)]
    private static partial Regex BlockEnd();

    [GeneratedRegex(@"(^|;)\s*(DELIMITER\s|\\d\s)", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex DelimiterCommand();

    [GeneratedRegex(
        @"^(?<code>ERROR( \d+)?( \(\w+\))?) at line (?<line>\d+)( in file: '(?<file>.*?)')?: ",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Error();
}
