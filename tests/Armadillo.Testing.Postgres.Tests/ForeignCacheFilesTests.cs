using System.Runtime.Versioning;
using Armadillo.Testing.Postgres.Data;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>The cache directory is a setting, so it may be a folder with files of the user.</summary>
[SupportedOSPlatform("linux")]
public sealed class ForeignCacheFilesTests() : TestsInDirectory("foreign-cache-")
{
    private string Cache => Path.Combine(Root, "cache");

    [Fact]
    public async Task Only_entries_of_the_cache_count_toward_its_limit_and_are_deleted()
    {
        string[] foreign =
        [
            "photos/a.jpg", "download.unfinished/a.iso", $"{GetKey(100)}/object", $"{GetKey(101)}/data/PG_VERSION",
            $"{GetKey(102)}.01234567.unfinished/data/orders", "backup/data/PG_VERSION", "backup/password",
            $"{GetKey(103)}/data/PG_VERSION", $"{GetKey(103)}/password", $"{GetKey(103)}/notes",
        ];
        Array.ForEach(foreign, name => Write(Path.Combine("cache", name)));
        Write("source/base/PG_VERSION");
        Write("source/PG_VERSION");
        var cache = DataDirectoryCache.Open(Cache);

        for (var number = 0; number < 12; number++)
        {
            foreach (var directory in Directory.GetDirectories(Cache))
            {
                Directory.SetLastWriteTimeUtc(directory, Directory.GetLastWriteTimeUtc(directory).AddDays(-1));
            }

            await cache.StoreAsync(GetKey(number), Path.Combine(Root, "source"), "secret", CancellationToken.None);
        }

        Assert.All(foreign, name => Assert.True(File.Exists(Path.Combine(Cache, name)), name));
        Assert.Equal([0, 1], Enumerable.Range(0, 12).Where(number => !Directory.Exists(Path.Combine(Cache, GetKey(number)))));
    }

    [Fact]
    public async Task What_a_killed_host_has_left_unfinished_is_deleted()
    {
        Write("source/base/PG_VERSION");
        var unfinished = Directory.CreateDirectory(DataDirectoryCache.CreateUnfinishedPath(Path.Combine(Cache, GetKey(1))));
        unfinished.CreateSubdirectory("data");
        unfinished.LastWriteTimeUtc = DateTime.UnixEpoch;

        await DataDirectoryCache.Open(Cache).StoreAsync(GetKey(2), Path.Combine(Root, "source"), "secret", CancellationToken.None);

        Assert.False(Directory.Exists(unfinished.FullName));
    }

    [Fact]
    public async Task An_existing_directory_keeps_its_mode_and_the_entries_are_private()
    {
        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        const UnixFileMode Shared = Private | UnixFileMode.GroupRead | UnixFileMode.GroupExecute;
        Write("source/base/PG_VERSION");
        Directory.CreateDirectory(Cache).UnixFileMode = Shared;

        await DataDirectoryCache.Open(Cache).StoreAsync(GetKey(1), Path.Combine(Root, "source"), "secret", CancellationToken.None);

        Assert.Equal((Shared, Private), (File.GetUnixFileMode(Cache), File.GetUnixFileMode(Path.Combine(Cache, GetKey(1)))));
    }

    private static string GetKey(int number) => $"{number:x32}";

    private void Write(string name)
    {
        var path = Path.Combine(Root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, "17");
    }
}
