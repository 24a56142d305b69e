using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Tests.Kits;

[System.Runtime.Versioning.SupportedOSPlatform("linux")]
public sealed class SecretFileTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("secrets-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Only_one_user_can_read_a_secret_also_when_the_file_was_open_to_all_before()
    {
        var path = Path.Combine(_directory, "password");
        await File.WriteAllTextAsync(path, "a longer text than the secret");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.OtherRead);

        await SecretFile.WriteAsync(path, "open sesame", CancellationToken.None);

        Assert.Equal("open sesame", await File.ReadAllTextAsync(path));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
    }

    [Fact]
    [Needs("root")]
    public async Task A_server_that_runs_as_another_user_can_read_the_secrets_in_its_directory()
    {
        const int Nobody = 65534;
        Assert.Equal(0, LibC.ChangeOwner(_directory, Nobody, Nobody));
        var path = Path.Combine(_directory, "password");

        await SecretFile.WriteAsync(path, "open sesame", CancellationToken.None);

        Assert.Equal((uint)Nobody, FileOwner.Find(path));
    }
}
