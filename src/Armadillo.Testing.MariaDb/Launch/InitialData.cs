using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.DataCaches;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Connections;

namespace Armadillo.Testing.MariaDb.Launch;

/// <summary>
/// Saves a server the initialization of its data directory. The cache has the directory as it is before the first start, so it has no
/// account, password or time zone of an earlier run. Only the script of <see cref="ServerCommandLine"/> sees the command line that
/// <c>Adjust</c> has left, so that script decides: it takes the cached directory, or leaves a copy of the one that it has initialized.
/// </summary>
/// <param name="directories">The directories of the server.</param>
/// <param name="cacheDirectory">Where the cache is; null for the user's cache directory.</param>
internal sealed partial class InitialData(InstanceDirectories directories, string? cacheDirectory)
{
    /// <summary>Begins a script. It sets <c>c</c> if the command line is the expected one, and the data directory is empty.</summary>
    public const string Check =
        "c=\"$0.initial\"; [ -f \"$c/command\" ] && [ \"$(cat \"$c/command\")\" = \"$*\" ] && [ -z \"$(ls -A \"$0\")\" ] || c=; ";

    /// <summary>Precedes the command that initializes the data directory.</summary>
    public const string Take = "if [ -n \"$c\" ] && [ -d \"$c/cached/mysql\" ]; then mv \"$c\"/cached/* \"$0\" || exit; else ";

    /// <summary>Follows that command.</summary>
    public const string Leave = "[ -z \"$c\" ] || { cp -pR \"$0\" \"$c/copy\" && mv \"$c/copy\" \"$c/new\"; }; fi; ";

    private string Root => $"{directories.Data}.initial";

    private string KeyPath => Path.Combine(Root, "key");

    /// <summary>Returns the key of the directory that a server initializes; null if something else may affect that directory.</summary>
    /// <param name="product">The product.</param>
    /// <param name="programs">Identify the server and its installer; null where that is impossible.</param>
    /// <param name="arguments">The options that the spec gives.</param>
    public static string? FindKey(Product product, IReadOnlyList<string?> programs, IReadOnlyList<string> arguments)
    {
        if (programs.Contains(null) || (product.IsMySql && arguments.Any(UsesMoreThanDirectory)))
        {
            return null;
        }

        // MariaDB's installer creates an account for the name of the machine.
        var machine = product.IsMySql ? "" : Environment.MachineName;
        return DirectoryCache.CreateKey(
            [Environment.UserName, machine, .. programs.OfType<string>(), .. ServerCommandLine.DescribeInitialization(product, arguments)]);
    }

    /// <summary>Identifies the build of an installed program; null if it is missing, or a script that may start any server.</summary>
    public static string? IdentifyProgram(string? path, bool mayBeScript)
    {
        try
        {
            if (path is null)
            {
                return null;
            }

            var file = new FileInfo(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path);
            using var content = file.OpenRead();
            var isScript = content.ReadByte() == '#' && content.ReadByte() == '!';
            return isScript && !mayBeScript
                ? null
                : string.Create(CultureInfo.InvariantCulture, $"{path} {file.FullName} {file.Length} {file.LastWriteTimeUtc.Ticks}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Puts the cached directory, if there is one, where the script finds it.</summary>
    /// <param name="key">The result of <see cref="FindKey"/>.</param>
    /// <param name="parameters">The parameters of the script for which the key holds, without <c>$0</c>.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task OfferAsync(string key, IEnumerable<string> parameters, CancellationToken cancellationToken)
    {
        try
        {
            var cached = Path.Combine(Root, "cached");
            ServerDirectory.CreatePrivate(Root);
            Directory.CreateDirectory(cached);
            await new InitialDataCache(cacheDirectory).TryRestoreAsync(key, cached, cancellationToken).ConfigureAwait(false);
            await File.WriteAllTextAsync(KeyPath, key, cancellationToken).ConfigureAwait(false);
            await File.WriteAllTextAsync(Path.Combine(Root, "command"), string.Join(' ', parameters), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Without the last file, the script initializes the directory.
        }
    }

    /// <summary>Caches the copy that the script has left, if any. Call this when the server is ready.</summary>
    public async Task KeepAsync(CancellationToken cancellationToken)
    {
        try
        {
            try
            {
                if (Directory.Exists(Path.Combine(Root, "new")))
                {
                    var key = await File.ReadAllTextAsync(KeyPath, cancellationToken).ConfigureAwait(false);
                    await new InitialDataCache(cacheDirectory).AddAsync(key, Path.Combine(Root, "new"), cancellationToken)
                        .ConfigureAwait(false);
                }
            }
            finally
            {
                if (Directory.Exists(Root))
                {
                    Directory.Delete(Root, recursive: true);
                }
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The tests can run; only the next start is slower.
        }
    }

    /// <summary>MySQL initializes with all options. The script overrides the time zone, whose name has a slash too.</summary>
    private static bool UsesMoreThanDirectory(string option) =>
        OutsideOption().IsMatch(option) && TimeZoneOption.FindName([option]) is null;

    /// <summary>Paths, placeholders, code and keys from elsewhere, other places for the files, and logs with the server's UUID.</summary>
    [GeneratedRegex(
        @"[/\\{]|\.\.|^--[\w-]*(init.file|plugin|keyring|encrypt|dir(ectory)?\b|path|log.bin($|=|.index)|gtid)",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex OutsideOption();
}
