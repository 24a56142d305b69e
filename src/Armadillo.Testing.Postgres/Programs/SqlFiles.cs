using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Postgres.Programs;

/// <summary>Finds the files on which the result of an SQL file depends.</summary>
internal static partial class SqlFiles
{
    /// <summary>Returns a file and what it may read, for a container that has no other files: also the SQL files beside it.</summary>
    /// <param name="path">The file.</param>
    /// <param name="workingDirectory">Where <c>psql</c> runs.</param>
    public static IReadOnlyList<string> FindWithNeighbours(string path, string workingDirectory) =>
        FindWithDependencies([path, .. Directory.GetFiles(Path.GetDirectoryName(path)!, "*.sql").Order(StringComparer.Ordinal)], workingDirectory);

    /// <summary>Returns the files and all that they read with <c>\i</c>, <c>\ir</c> and <c>\copy</c>, also indirectly; each once.</summary>
    public static IReadOnlyList<string> FindWithDependencies(
        IEnumerable<string> paths, string? workingDirectory = null, bool includesData = true)
    {
        var files = paths.Distinct().ToList();
        var directories = files.Select(path => Path.GetDirectoryName(path)!).Distinct().ToList();
        var knownFiles = files.ToHashSet();
        var scripts = new Queue<string>(files);
        while (scripts.TryDequeue(out var script))
        {
            // \ir starts at the directory of the script, \i at that of the migration.
            string[] startDirectories = [Path.GetDirectoryName(script)!, .. directories, workingDirectory ?? AppContext.BaseDirectory];
            var commands = IncludeCommand().Matches(ReadText(script));
            foreach (var match in commands.Where(command => includesData || !command.Groups["data"].Success))
            {
                foreach (var file in startDirectories.Select(directory => Path.GetFullPath(match.Groups["file"].Value, directory)).Where(File.Exists).Where(knownFiles.Add))
                {
                    files.Add(file);
                    if (!match.Groups["data"].Success)
                    {
                        scripts.Enqueue(file);
                    }
                }
            }
        }

        return files;
    }

    /// <summary>Returns a script as UTF-8, without the rows of a large one. It is only good for finding statements.</summary>
    public static string ReadText(string path)
    {
        if (!ScriptFile.IsLarge(path))
        {
            return File.ReadAllText(path);
        }

        try
        {
            return Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(ScriptFile.Decode(path, SqlDialect.DollarQuotes).Text));
        }
        catch (InvalidDataException)
        {
            // The file is refused if it is to run.
            return "";
        }
    }

    [GeneratedRegex(@"^\s*\\(?:ir|i|include_relative|include|(?<data>copy\s.{1,500}?\sfrom))\s+(?:'(?<file>[^']+)'|(?<file>[^'\s;]+))", RegexOptions.Multiline | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex IncludeCommand();
}
