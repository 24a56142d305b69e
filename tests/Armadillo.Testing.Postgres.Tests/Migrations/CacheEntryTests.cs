using Armadillo.Testing.Postgres.Data;

namespace Armadillo.Testing.Postgres.Tests.Migrations;

[NeedsNoServer]
public sealed class CacheEntryTests() : TestsInDirectory("cache-entry-")
{
    private static readonly string _key = new('a', 32);

    private DataDirectoryCache Cache => field ??= DataDirectoryCache.Open(Path.Combine(Root, "cache"));

    private string Entry => Path.Combine(Root, "cache", _key);

    [Theory]
    [InlineData("data/base/orders")]
    [InlineData("password")]
    [InlineData("checksums")]
    public async Task An_entry_with_an_emptied_file_is_stored_anew(string file)
    {
        await Cache.StoreAsync(_key, CreateSource(), "secret", CancellationToken.None);
        await File.WriteAllTextAsync(Path.Combine(Entry, file), "");

        await AssertIsStoredAnewAsync();
    }

    [Fact]
    public async Task An_entry_of_release_0ded86f4_is_stored_anew()
    {
        Directory.CreateDirectory(Entry);
        Directory.Move(CreateSource(), Path.Combine(Entry, "data"));
        await File.WriteAllTextAsync(Path.Combine(Entry, "password"), "secret");

        await AssertIsStoredAnewAsync();
    }

    [Fact]
    public async Task A_damaged_copy_for_the_next_start_is_not_used()
    {
        await Cache.StoreAsync(_key, CreateSource(), "secret", CancellationToken.None);
        await Cache.PrepareNextCopyAsync(_key);
        await File.WriteAllTextAsync(Path.Combine(Entry, "next", "base", "orders"), "ro");

        await AssertIsRestoredAsync();
    }

    [Fact]
    public async Task The_entry_of_a_run_is_deleted_when_that_run_has_ended()
    {
        await Cache.StoreForThisRunAsync(_key, CreateSource(), "secret", CancellationToken.None);
        await AssertIsRestoredAsync();
        await File.WriteAllTextAsync(Path.Combine(Entry, "process"), $"{int.MaxValue}");

        await Cache.StoreAsync(new string('b', 32), CreateSource(), "secret", CancellationToken.None);

        Assert.False(Directory.Exists(Entry));
    }

    private string CreateSource()
    {
        var source = Directory.CreateDirectory(Path.Combine(Root, "source", "base")).Parent!.FullName;
        File.WriteAllText(Path.Combine(source, "PG_VERSION"), "17");
        File.WriteAllText(Path.Combine(source, "base", "orders"), "rows");
        return source;
    }

    private async Task AssertIsStoredAnewAsync()
    {
        var target = Directory.CreateDirectory(Path.Combine(Root, "refused")).FullName;
        Assert.Null(await Cache.TryRestoreAsync(_key, target, CancellationToken.None));
        Assert.Empty(Directory.GetFileSystemEntries(target));
        await Cache.StoreAsync(_key, CreateSource(), "secret", CancellationToken.None);
        await AssertIsRestoredAsync();
    }

    private async Task AssertIsRestoredAsync()
    {
        var target = Directory.CreateDirectory(Path.Combine(Root, "restored")).FullName;
        Assert.Equal("secret", await Cache.TryRestoreAsync(_key, target, CancellationToken.None));
        Assert.Equal("rows", await File.ReadAllTextAsync(Path.Combine(target, "base", "orders")));
    }
}
