using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders.Scripts;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Postgres.Programs;

/// <summary>SQL files with all that they read, in another directory: for a container, which sees nothing else. They stay where they are relative to each other.</summary>
internal sealed partial class ScriptCopy
{
    private readonly IReadOnlyList<string> _files;
    private readonly string _startDirectory;
    private readonly string _target;
    private readonly string _root;
    private readonly Func<string, string> _getServerPath;

    /// <param name="files">The files.</param>
    /// <param name="startDirectory">Where they are run.</param>
    /// <param name="target">An empty directory.</param>
    /// <param name="getServerPath">Returns the container's path for one of this machine. Default: the same.</param>
    public ScriptCopy(IReadOnlyList<string> files, string startDirectory, string target, Func<string, string>? getServerPath = null)
    {
        _getServerPath = getServerPath ?? (static path => path);
        _files = files;
        _startDirectory = startDirectory;
        _target = target;
        _root = startDirectory;
        while (Path.GetDirectoryName(_root) is { } parent && files.Any(file => Path.GetRelativePath(_root, file).StartsWith("..", StringComparison.Ordinal)))
        {
            _root = parent;
        }
    }

    /// <summary>Returns where a file or directory is in the copy.</summary>
    public string GetPath(string original) => Path.GetFullPath(Path.GetRelativePath(_root, original), _target);

    /// <summary>Returns where the container finds the copy of a file or directory.</summary>
    public string GetServerPath(string original) => _getServerPath(GetPath(original));

    /// <summary>Returns a message about the copy as one about the originals.</summary>
    public string RestorePaths(string message) => message.Replace(
        _getServerPath(_target + Path.DirectorySeparatorChar),
        Path.EndsInDirectorySeparator(_root) ? _root : _root + Path.DirectorySeparatorChar,
        StringComparison.Ordinal);

    /// <summary>Creates the directories, and the files if they are wanted.</summary>
    public async Task WriteAsync(bool withFiles, CancellationToken cancellationToken)
    {
        CreateDirectory(GetPath(_startDirectory));
        foreach (var file in _files)
        {
            var copy = GetPath(file);
            CreateDirectory(Path.GetDirectoryName(copy)!);
            if (withFiles)
            {
                File.Copy(file, copy);
                await RewritePathsAsync(file, copy, cancellationToken).ConfigureAwait(false);
                MakeAccessible(copy);
            }
        }
    }

    /// <summary>The commands of psql may name files by their full paths. All other bytes stay as they are, in any encoding.</summary>
    private async Task RewritePathsAsync(string original, string copy, CancellationToken cancellationToken)
    {
        if (!Path.GetExtension(copy).Equals(".sql", StringComparison.OrdinalIgnoreCase))
        {
            return;
        }

        // Scripts for psql on Windows usually have forward slashes.
        var copies = _files.SelectMany(file => new[] { file, file.Replace(Path.DirectorySeparatorChar, '/') }).Distinct()
            .ToDictionary(AsLatin1, file => AsLatin1(GetServerPath(file)), StringComparer.Ordinal);
        var anyPath = string.Join('|', copies.Keys.OrderByDescending(path => path.Length).Select(Regex.Escape));
        var script = ScriptFile.Read(original, SqlDialect.DollarQuotes);
        var text = script.Text;
        var rewrittenText = FileCommand().Replace(text, command => Regex.Replace(command.Value, anyPath, path => copies[path.Value]));
        if (rewrittenText != text)
        {
            using var target = File.Create(copy);
            script.Write(rewrittenText, target);
            await target.FlushAsync(cancellationToken).ConfigureAwait(false);
        }

        static string AsLatin1(string path) => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(path));
    }

    [GeneratedRegex(@"\\(?:ir?|include|include_relative|copy|set|lo_import)[ \t].*", RegexOptions.IgnoreCase)]
    private static partial Regex FileCommand();

    private void CreateDirectory(string directory)
    {
        Directory.CreateDirectory(directory);
        for (var current = directory; current.Length >= _target.Length; current = Path.GetDirectoryName(current)!)
        {
            MakeAccessible(current);
        }
    }

    /// <summary>The server may run as another user.</summary>
    private static void MakeAccessible(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, (UnixFileMode)0b111_111_111);
        }
    }
}
