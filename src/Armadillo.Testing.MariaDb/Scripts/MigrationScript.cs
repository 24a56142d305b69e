using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MigrationFolders;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.MariaDb.Scripts;

/// <summary>The bytes of a migration, which the <c>mariadb</c> client runs.</summary>
/// <param name="name">Name for messages.</param>
/// <param name="content">The script, without the rows of a large file.</param>
/// <param name="source">Has those rows.</param>
/// <param name="directory">Where its relative paths start.</param>
internal sealed partial class MigrationScript(string name, byte[] content, ScriptFile source, string directory)
{
    private const string ExistingServerHint = "On an ExistingServer, a migration can change only its own database. "
        + "Set Superuser if it needs a DEFINER, or triggers and functions with the binary log.";

    private static readonly UTF8Encoding _strictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public static MigrationScript FromText(string sql) =>
        new("SQL", _strictUtf8.GetBytes(sql), ScriptFile.FromBytes([]), AppContext.BaseDirectory);

    public static MigrationScript FromFile(string path)
    {
        var file = ScriptEncoding.ReadFile(path);
        var upPart = ScriptEncoding.NameFile(path, () => MigrationFiles.RemoveDownPart(file.Text, SqlDialect.Backticks));
        return new(path, Encoding.Latin1.GetBytes(upPart), file, Path.GetDirectoryName(path)!);
    }

    public static MigrationScript FromFolder(FolderMigration migration)
    {
        var path = migration.FilePath;
        var (file, parts) = ScriptEncoding.NameFile(path, () => migration.ReadAbridged(SqlDialect.Backticks));
        return new(path, Encoding.Latin1.GetBytes(ScriptEnding.Join(parts)), file, Path.GetDirectoryName(path)!)
        {
            IsCommittedByTool = parts[^1].Transaction == ScriptTransaction.ByTool,
        };
    }

    private bool IsCommittedByTool { get; init; }

    private ScriptEnding Ending => field ??= new ScriptEnding(content, IsCommittedByTool);

    /// <summary>Returns the arguments of a client that runs migrations.</summary>
    public static string[] GetClientArguments(ServerContext server) =>
    [
        "--batch", "--show-warnings", server.Product.IsMySql ? "--loose-commands" : "--abort-source-on-error", "--local-infile",
        $"--database={server.Database}",
    ];

    /// <summary>Whether it needs no options and no other files, and leaves nothing in the client but its delimiter.</summary>
    public bool CanShareClient()
    {
        if (source.IsAbridged || !Utf8.IsValid(content) || ScriptEncoding.NamesOtherEncoding(content))
        {
            return false;
        }

        // A dump turns on the client's sandbox in a comment.
        var text = Encoding.Latin1.GetString(content);
        return !text.Contains(@"\-", StringComparison.Ordinal) && !ClientFeature().IsMatch(SqlText.Mask(text)) && !NeedsServerToSplit();
    }

    /// <summary>Writes what the client reads.</summary>
    public void WriteInput(Stream target) => source.Write(Encoding.Latin1.GetString(Ending.Input), target);

    public IReadOnlyList<IncludedFile> FindIncludes() => ScriptIncludes.Find(Encoding.UTF8.GetString(content), directory);

    public bool CreatesDatabaseAgain() =>
        ReadScripts(FindIncludes()).Exists(script => ScriptReach.CreatesDatabaseAgain(Encoding.Latin1.GetString(script.Content)));

    public IEnumerable<string> FindUsedDatabases() => ReadScripts(FindIncludes())
        .SelectMany(script => UseCommand().Matches(SqlText.MaskValues(Encoding.UTF8.GetString(script.Content))))
        .Select(match => match.Groups["name"].Value);

    public async Task RunAsync(ServerContext server, CancellationToken cancellationToken)
    {
        var includes = FindIncludes();
        var scripts = ReadScripts(includes);
        scripts.Skip(1).ToList().ForEach(script => ScriptEncoding.ThrowIfWide(script.Content, script.Name));
        if (!scripts.Exists(script => ScriptEncoding.NamesOtherEncoding(script.Content)))
        {
            scripts.ForEach(script => ScriptEncoding.ThrowIfInvalid(script.Content, script.Name));
        }

        if (server.IsExisting)
        {
            var texts = scripts.ConvertAll(script => (script.Name, Text: Encoding.UTF8.GetString(script.Content)));
            var reach = await ScriptReach.ReadAsync(server, texts.Select(script => script.Text), cancellationToken).ConfigureAwait(false);
            texts.ForEach(script => reach.ThrowIfOutside(script.Text, script.Name));
        }

        string[] delimiter = NeedsServerToSplit() ? [$"--delimiter=$${Guid.NewGuid().ToString("N")[..10]}"] : [];
        var command = new ClientCommand(server.Product.Client, [.. GetClientArguments(server), .. delimiter])
        {
            OptionsPath = server.MigrationOptionsPath,
            WriteInput = WriteInput,
            WorkingDirectory = directory,
            Files = [.. includes.Select(file => file.Path)],
        };
        var loadsData = includes.Any(file => file.Script is null);
        var result = await (loadsData
            ? LocalInfile.RunAsync(server, command, cancellationToken)
            : new ClientPrograms(server).RunAsync(command, cancellationToken)).ConfigureAwait(false);
        ThrowIfFailed(server, result, includes);
        if (loadsData && FindDataLoss(scripts.Select(script => script.Content), result.Output) is { } loss)
        {
            throw new InvalidDataException($"{name}: the server has changed or dropped rows. {loss}. Check the file and its line ends, "
                + "or accept that with LOAD DATA LOCAL INFILE '…' IGNORE INTO TABLE.");
        }
    }

    /// <summary>Judges what the client has printed for this script.</summary>
    public void ThrowIfFailed(ServerContext server, ClientResult result, IReadOnlyList<IncludedFile> includes)
    {
        var invalidText = DescribeInvalidLines(includes, server.Instance.Directories.Root);
        if (Ending.ShowsOpenTransaction(result.Error))
        {
            throw new InvalidDataException($"{name} leaves a transaction open, so its changes would be rolled back. End it with COMMIT.");
        }

        if (result.ExitCode != 0)
        {
            var hint = InvalidText().IsMatch(result.Error) ? invalidText.Max()
                : server.IsExisting && MissingGlobalPrivilege().IsMatch(result.Error) ? ExistingServerHint
                : !server.IsSuperuser && MissingGlobalPrivilege().IsMatch(result.Error) ? "Set Superuser to allow this."
                : null;
            throw new InvalidDataException($"{DescribeError(result.Error)} {hint}".TrimEnd());
        }

        // Dumps turn off the strict mode, in which this would be an error.
        if (ScriptEncoding.FindReplacement(result.Output) is { } warning)
        {
            throw new InvalidDataException($"{name}: the server replaced text. {warning}. {invalidText.Max()}".TrimEnd());
        }
    }

    /// <summary>With <c>LOCAL</c>, <c>LOAD DATA</c> only warns of what is an error in other statements.</summary>
    private static string? FindDataLoss(IEnumerable<byte[]> scripts, byte[] output)
    {
        var isAccepted = scripts.Any(script => IgnoringWrite().IsMatch(SqlText.Mask(Encoding.Latin1.GetString(script))));
        return !isAccepted && DataLoss().Match(Encoding.UTF8.GetString(output)) is { Success: true } warning ? warning.Value : null;
    }

    /// <summary>Searches what the client has read, including all rows.</summary>
    private IEnumerable<string?> DescribeInvalidLines(IEnumerable<IncludedFile> includes, string scratchDirectory)
    {
        using var whole = File.Create(Path.Combine(scratchDirectory, $"{Guid.NewGuid():N}.sql"), 4096, FileOptions.DeleteOnClose);
        source.Write(Encoding.Latin1.GetString(content), whole);
        whole.Position = 0;
        yield return ScriptEncoding.DescribeInvalidLine(whole, name);
        foreach (var file in includes)
        {
            using var included = File.OpenRead(file.Path);
            yield return ScriptEncoding.DescribeInvalidLine(included, file.Path);
        }
    }

    /// <summary>Returns this script, followed by those that it includes.</summary>
    private List<(string Name, byte[] Content)> ReadScripts(IEnumerable<IncludedFile> includes) =>
        [(name, content), .. includes.Where(file => file.Script is not null).Select(file => (file.Path, file.Script!))];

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
    private string DescribeError(string errors)
    {
        if (Error().Matches(errors) is not [var error, ..])
        {
            return $"{name}: {errors}";
        }

        var file = error.Groups["file"] is { Success: true } included ? Path.GetFullPath(included.Value, directory) : name;
        var line = NeedsServerToSplit() ? "" : $", line {error.Groups["line"]}";
        return $"{file}{line}: {error.Groups["code"]}: {errors[(error.Index + error.Length)..].ReplaceLineEndings(" ")}";
    }

    [GeneratedRegex(
        @"\\[^g]|\b(INFILE|SOURCE|EXIT(?!\s+HANDLER)|QUIT)\b"
            + @"|(^|;)[ \t]*(charset|connect|nowarning|tee|pager|sandbox|system|query_attributes)\b",
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex ClientFeature();

    [GeneratedRegex("^ERROR (1227|1419) ", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex MissingGlobalPrivilege();

    [GeneratedRegex(@"Incorrect string value|Invalid \w+ character string")]
    private static partial Regex InvalidText();

    [GeneratedRegex(
        @"(^|;)\s*(USE\b|\\u)\s*(`(?<name>[^`]+)`|(?<name>[\w$]+))",
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex UseCommand();

    [GeneratedRegex(@"\b(IGNORE\s+INTO|(INSERT|UPDATE)\s+IGNORE)\b", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex IgnoringWrite();

    /// <summary>A duplicate, too few or too many fields, and values that do not fit their columns.</summary>
    [GeneratedRegex(@"^Warning \(Code (1062|126[1-5]|1366|1406)\)[^\r\n]*", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex DataLoss();

    [GeneratedRegex(@";\s*END\b", RegexOptions.IgnoreCase)]
    private static partial Regex BlockEnd();

    [GeneratedRegex(@"(^|;)\s*(DELIMITER\s|\\d\s)", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex DelimiterCommand();

    [GeneratedRegex(
        @"^(?<code>ERROR( \d+)?( \(\w+\))?) at line (?<line>\d+)( in file: '(?<file>.*?)')?: ",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Error();
}
