using System.Security.Cryptography;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Migrations;
using Armadillo.Testing.Postgres.Programs;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>
/// The data of one server, from the cache if possible: with the result of the migrations, or else as <c>initdb</c> created it.
/// </summary>
/// <param name="installation">The server's programs; <see langword="null"/> when an image has them and fills an empty directory itself.</param>
/// <param name="user">The user that it runs as.</param>
/// <param name="locale">Locale of all databases.</param>
/// <param name="superuser">Name of the superuser.</param>
/// <param name="cacheDirectory">Directory of the cache. Default: in the user's cache directory.</param>
/// <param name="migrationInputs">Everything else on which the result of the migrations depends; <see langword="null"/> when it must not be kept.</param>
internal sealed class DataDirectory(
    PostgresInstallation? installation,
    SystemUser? user,
    string locale,
    string superuser,
    string? cacheDirectory,
    IReadOnlyList<KeyPart>? migrationInputs)
{
    /// <summary>Must be incremented when this library changes how it prepares the data.</summary>
    private const string FormatVersion = "6";

    private readonly DataDirectoryCache _cache = DataDirectoryCache.Open(cacheDirectory);

    // Keys in the cache; null while it is not known which server will run, because its image must be pulled first.
    private string? _unmigratedKey;
    private string? _migratedKey;

    /// <summary>Whether later runs cannot use the result of the migrations, because one of them is code.</summary>
    public required bool IsForThisRun { get; init; }

    /// <summary>Whether the data contains the result of the migrations.</summary>
    public bool IsMigrated { get; private set; }

    /// <summary>Whether the result of the migrations can be kept, if it is on this machine.</summary>
    public bool CanStore => _migratedKey is not null;

    /// <summary>Returns false for the data of a remote container.</summary>
    public static bool IsOnThisMachine(InstanceDirectories directories) => File.Exists(Path.Combine(directories.Data, "PG_VERSION"));

    /// <summary>Fills the empty data directory of an instance.</summary>
    /// <returns>The password of the superuser.</returns>
    public async Task<string> PrepareAsync(InstanceAllocation instance, CancellationToken cancellationToken)
    {
        var directories = instance.Directories;
        if ((installation?.Fingerprint ?? instance.ImageId) is { } serverFingerprint)
        {
            string[] commonInputs = [FormatVersion, serverFingerprint, locale, user?.Name ?? Environment.UserName];
            commonInputs = superuser == PostgresNames.Default.Superuser ? commonInputs : [.. commonInputs, superuser];
            _unmigratedKey = Migration.Hash(commonInputs);
            _migratedKey = migrationInputs is null ? null : KeyPart.Hash([.. commonInputs, "migrated", .. migrationInputs]);
        }

        var password = await TryRestoreAsync(_migratedKey).ConfigureAwait(false);
        IsMigrated = password is not null;
        password ??= await TryRestoreAsync(_unmigratedKey).ConfigureAwait(false);
        return password ?? (installation is null ? RandomNumberGenerator.GetHexString(32, lowercase: true) : await InitializeAsync(installation, directories, cancellationToken).ConfigureAwait(false));

        Task<string?> TryRestoreAsync(string? key) => key is null ? Task.FromResult<string?>(null) : _cache.TryRestoreAsync(key, directories.Data, cancellationToken);
    }

    /// <summary>Prepares a copy for the next start with the same data, which is then faster.</summary>
    public Task PrepareNextCopyAsync() => _migratedKey is null ? Task.CompletedTask : _cache.PrepareNextCopyAsync(_migratedKey);

    /// <summary>Keeps the result of the migrations. The server must have stopped.</summary>
    public Task StoreAsync(InstanceDirectories directories, string password, CancellationToken cancellationToken) =>
        StoreAsync(_migratedKey!, directories, password, IsForThisRun, cancellationToken);

    private async Task<string> InitializeAsync(PostgresInstallation programs, InstanceDirectories directories, CancellationToken cancellationToken)
    {
        var password = RandomNumberGenerator.GetHexString(32, lowercase: true);
        var passwordFile = Path.Combine(directories.Temporary, "initial-password");
        await SecretFile.WriteAsync(passwordFile, password, cancellationToken).ConfigureAwait(false);
        await (user?.TakeOwnershipAsync(passwordFile, cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        var (program, arguments) = SystemUser.Wrap(user, programs.GetPath("initdb"), [
            "--no-sync", "--wal-segsize=1", "--encoding=UTF8", $"--locale={locale}", "--auth=scram-sha-256",
            $"--username={superuser}", $"--pwfile={passwordFile}", "-D", directories.Data]);
        var (exitCode, output) = await CommandRunner.RunAsync(program, arguments, cancellationToken).ConfigureAwait(false);
        if (exitCode != 0 && output.Contains("could not look up effective user ID", StringComparison.Ordinal))
        {
            (exitCode, output) = await SystemUser.RunWithNameAsync(program, arguments, cancellationToken).ConfigureAwait(false);
        }

        if (exitCode != 0)
        {
            var cause = InitializationErrors.Describe(output, locale);
            throw new SpecException("Postgres", [$"initdb could not create a data directory in '{directories.Data}': {cause}"]);
        }

        File.Delete(passwordFile);
        await StoreAsync(_unmigratedKey!, directories, password, isForThisRun: false, cancellationToken).ConfigureAwait(false);
        return password;
    }

    private async Task StoreAsync(
        string key, InstanceDirectories directories, string password, bool isForThisRun, CancellationToken cancellationToken)
    {
        try
        {
            await (isForThisRun
                ? _cache.StoreForThisRunAsync(key, directories.Data, password, cancellationToken)
                : _cache.StoreAsync(key, directories.Data, password, cancellationToken)).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The tests can run; only the next start is slower. The user may have no home directory.
        }
    }
}
