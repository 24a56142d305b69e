using Armadillo.Testing.Kits;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Tests.Secrets;

public sealed class LogMaskTests : IDisposable
{
    private const string Key = "rotated-key/hunter2";

    private readonly string _directory = Directory.CreateTempSubdirectory("armadillo-tests-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData($"got {Key}", "got ***")]
    [InlineData($"got ({Key}), twice", "got (***), twice")]
    [InlineData("GET /?key=rotated-key%2Fhunter2", "GET /?key=***")]
    [InlineData("got rotated-k...", "got ***...")]
    public async Task A_secret_file_that_appears_between_two_lines_is_hidden(string line, string shown)
    {
        var mask = new LogMask(new SecretMask(_directory));
        mask.Apply("Microsoft.Hosting.Lifetime: got nothing...", testNumber: 1);

        await WriteKeyAsync();

        Assert.Equal($"Microsoft.Hosting.Lifetime: {shown}", mask.Apply($"Microsoft.Hosting.Lifetime: {line}", testNumber: 1));
    }

    [Fact]
    public async Task The_files_are_read_once_in_each_test_for_the_same_words()
    {
        var mask = new LogMask(new SecretMask(_directory));
        mask.Apply(Key, testNumber: 1);

        await WriteKeyAsync();

        Assert.Equal(Key, mask.Apply(Key, testNumber: 1));
        Assert.Equal("***", mask.Apply(Key, testNumber: 2));
    }

    private Task WriteKeyAsync() => SecretFile.WriteAsync(Path.Combine(_directory, "key"), Key, CancellationToken.None);
}
