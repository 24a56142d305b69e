using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Specs;

public sealed class SecretsTests : IAsyncLifetime
{
    private const UnixFileMode UserReadWrite = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private readonly Lab _lab = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _lab.DisposeAsync().AsTask();

    [Fact]
    public async Task Secret_and_token_are_files_that_only_the_user_can_read()
    {
        using var plan = await _lab.PlanAsync(Lab.Cluster);

        var secret = Path.Combine(plan.Workspace.Directory, "jwt-secret");
        Assert.Equal(64, (await File.ReadAllTextAsync(secret)).Length);
        Assert.Equal(UserReadWrite, File.GetUnixFileMode(secret));
        Assert.Equal(UserReadWrite, File.GetUnixFileMode(Path.Combine(plan.Workspace.Directory, "superuser.jwt")));
        Assert.Equal(UserReadWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(plan.Workspace.Directory));
    }

    [Fact]
    public async Task Neither_secret_nor_token_is_in_the_plan_or_in_an_environment()
    {
        using var plan = await _lab.PlanAsync(Lab.Cluster);
        string[] secrets =
        [
            await File.ReadAllTextAsync(Path.Combine(plan.Workspace.Directory, "jwt-secret")),
            await File.ReadAllTextAsync(Path.Combine(plan.Workspace.Directory, "superuser.jwt")),
        ];

        var texts = plan.Instances.SelectMany(i => i.Arguments.Concat(i.Environment.Values).Append(i.CommandLine)).Append(plan.ToString());
        Assert.All(texts, text => Assert.All(secrets, secret => Assert.DoesNotContain(secret, text, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Two_topologies_have_different_secrets()
    {
        using var one = await _lab.PlanAsync(Lab.SingleServer);
        using var other = await _lab.PlanAsync(Lab.SingleServer);

        Assert.NotEqual(
            await File.ReadAllTextAsync(Path.Combine(one.Workspace.Directory, "jwt-secret")),
            await File.ReadAllTextAsync(Path.Combine(other.Workspace.Directory, "jwt-secret")));
    }

    [Fact]
    public async Task A_configured_secret_file_is_used_in_place_and_no_token_is_written()
    {
        var file = _lab.Write("given", " \tkey\r\n");
        using var plan = await _lab.PlanAsync(Lab.SingleServer with { JwtSecretFile = file });

        Assert.Contains($"--server.jwt-secret-keyfile={file}", plan.Instances[0].Arguments);
        Assert.False(File.Exists(Path.Combine(plan.Workspace.Directory, "jwt-secret")));
        Assert.Empty(Directory.EnumerateFiles(plan.Workspace.Directory, "superuser*"));
    }

    [Fact]
    public async Task An_unusable_secret_file_is_reported_and_no_files_are_left()
    {
        var missing = await GetProblemAsync(Lab.SingleServer with { JwtSecretFile = Path.Combine(_lab.Root, "nowhere") });
        Assert.Contains("nowhere', which does not exist. Set it to an existing file", missing, StringComparison.Ordinal);

        var empty = await GetProblemAsync(Lab.SingleServer with { JwtSecretFile = _lab.Write("empty", "\n") });
        Assert.Contains("empty' contains 0 bytes; a secret has 1 to 64.", empty, StringComparison.Ordinal);

        var secret = new string('x', 65);
        var longer = await GetProblemAsync(Lab.SingleServer with { JwtSecretFile = _lab.Write("long", secret) });
        Assert.Contains("long' contains 65 bytes; a secret has 1 to 64.", longer, StringComparison.Ordinal);
        Assert.DoesNotContain(secret, longer, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateDirectories(_lab.Root));
    }

    [Theory]
    [InlineData("latin1", "not valid UTF-8")]
    [InlineData("utf-8", "byte order mark")]
    [InlineData("utf-16", "byte order mark")]
    public async Task A_secret_file_in_another_encoding_is_reported(string encoding, string cause)
    {
        var path = Path.Combine(_lab.Root, "secret");
        await File.WriteAllTextAsync(path, "Zürich", System.Text.Encoding.GetEncoding(encoding));

        var problem = await GetProblemAsync(Lab.SingleServer with { JwtSecretFile = path });

        Assert.Contains(path, problem, StringComparison.Ordinal);
        Assert.Contains(cause, problem, StringComparison.Ordinal);
    }

    private async Task<string> GetProblemAsync(ArangoSpec spec) => Assert.Single((await Assert.ThrowsAsync<SpecException>(() => _lab.PlanAsync(spec))).Problems);
}
