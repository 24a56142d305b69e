using System.Collections.Concurrent;
using System.Globalization;
using System.IO.Compression;
using System.Text.Json;
using System.Text.RegularExpressions;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Bundles;

/// <summary>Names failure bundles and deletes those of earlier runs, in a directory that may also hold files of the user.</summary>
internal static partial class BundlePaths
{
    private const string Extension = ".failure.zip";
    private const string DefaultDirectory = "TestFailures";

    /// <summary>Bundles of earlier runs are deleted when there are more.</summary>
    private const int MaxBundles = 50;

    /// <summary>The page of every release has the names of its test and topology within so many bytes.</summary>
    private const int MaxPageStart = 256 * 1024;

    /// <summary>File systems round times down, by up to 2 s, so a bundle of a parallel test process may seem older than it is.</summary>
    private static readonly DateTime _startOfRun = TimeProvider.System.GetUtcNow().UtcDateTime - TimeSpan.FromSeconds(2);

    /// <summary>The bundles of this process, which stay whatever time the file system gives them.</summary>
    private static readonly ConcurrentDictionary<string, bool> _ownPaths = [];

    /// <summary>Their number in each directory.</summary>
    private static readonly ConcurrentDictionary<string, int> _ownCounts = [];

    /// <param name="directory">The configured directory; null for the default.</param>
    public static DirectoryInfo CreateDirectory(string? directory) =>
        Directory.CreateDirectory(Path.GetFullPath(directory ?? DefaultDirectory, AppContext.BaseDirectory));

    /// <summary>Returns the path of a test's bundle. Deletes the oldest ones of earlier runs.</summary>
    public static string Prepare(string? directory, string test, string topology)
    {
        var parent = CreateDirectory(directory);

        // Once this run has filled the directory, no bundle of an earlier one is left to look for.
        if (_ownCounts.AddOrUpdate(parent.FullName, 1, static (_, count) => count + 1) <= MaxBundles)
        {
            DeleteSurplus(parent);
        }

        // Frameworks shorten the names of tests with long parameters, and several topologies may have the same name.
        var name = GetName(test, topology);
        for (var number = 1; ; number++)
        {
            var numberedName = number == 1 ? name : string.Create(CultureInfo.InvariantCulture, $"{name}-{number}");
            var file = new FileInfo(Path.Combine(parent.FullName, numberedName + Extension));
            if (!_ownPaths.TryAdd(file.FullName, true))
            {
                continue;
            }

            if (file.Exists && file.LastWriteTimeUtc < _startOfRun && IsOurs(file))
            {
                file.Delete();
            }

            if (TryReserve(file.FullName))
            {
                return file.FullName;
            }
        }
    }

    /// <summary>Creates the file, unless another failure of this run has it, or the user.</summary>
    private static bool TryReserve(string path)
    {
        try
        {
            new FileStream(path, FileMode.CreateNew).Dispose();
            return true;
        }
        catch (IOException) when (Path.Exists(path))
        {
            return false;
        }
    }

    private static string GetName(string test, string topology) => $"{SafeName.From(test)}-{SafeName.From(topology)}";

    private static void DeleteSurplus(DirectoryInfo directory)
    {
        var files = directory.GetFiles("*" + Extension);
        if (files.Length < MaxBundles)
        {
            return;
        }

        // Those of this run are not opened: the lock of a reader would make their writer fail.
        var bundles = files.OrderByDescending(file => file.LastWriteTimeUtc).Where(file => IsOfThisRun(file) || IsOurs(file));
        foreach (var file in bundles.Skip(MaxBundles - 1).Where(file => !IsOfThisRun(file)))
        {
            file.Delete();
        }

        static bool IsOfThisRun(FileInfo file) => file.LastWriteTimeUtc >= _startOfRun || _ownPaths.ContainsKey(file.FullName);
    }

    /// <summary>Whether a file is a bundle and has the name that its content gives it. A copy or a renamed bundle is the user's.</summary>
    private static bool IsOurs(FileInfo file)
    {
        try
        {
            if (file.LinkTarget is not null || file.Length == 0 || ReadName(file) is not { } name)
            {
                return false;
            }

            return file.Name.StartsWith(name, StringComparison.Ordinal) && NumberAndExtension().IsMatch(file.Name.AsSpan(name.Length));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or JsonException)
        {
            return false;
        }
    }

    private static string? ReadName(FileInfo file)
    {
        using var content = file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var zip = new ZipArchive(content);
        using var page = zip.GetEntry("index.html")?.Open() ?? Stream.Null;
        var buffer = new byte[MaxPageStart];
        var start = buffer.AsSpan(0, page.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false));
        var declaration = "let data = "u8;
        var index = start.IndexOf(declaration);
        if (index < 0)
        {
            return null;
        }

        var json = new Utf8JsonReader(start[(index + declaration.Length)..], isFinalBlock: false, state: default);
        var (property, topology) = ("", "");
        while (json.Read() && json.TokenType != JsonTokenType.EndObject)
        {
            if (json.TokenType == JsonTokenType.PropertyName)
            {
                property = json.GetString();
            }
            else if (json.TokenType == JsonTokenType.String && property == "topology")
            {
                topology = json.GetString()!;
            }
            else if (json.TokenType == JsonTokenType.String && property == "test")
            {
                return GetName(json.GetString()!, topology);
            }
        }

        return null;
    }

    /// <summary>Longer numbers are more likely dates that the user has added.</summary>
    [GeneratedRegex(@"^(-[0-9]{1,3})?\.failure\.zip$")]
    private static partial Regex NumberAndExtension();
}
