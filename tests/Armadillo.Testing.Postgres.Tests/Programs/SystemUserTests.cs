using System.Diagnostics;
using Armadillo.Testing.Postgres.Programs;

namespace Armadillo.Testing.Postgres.Tests.Programs;

public sealed class SystemUserTests
{
    /// <summary>Only root changes the user, so for others there is nothing to lose.</summary>
    [Fact]
    public async Task A_server_of_another_user_still_dies_with_the_process_that_started_it()
    {
        var user = SystemUser.Find();
        var (program, arguments) = SystemUser.WrapServer(user, "setpriv");
        using var process = Process.Start(new ProcessStartInfo(program, [.. arguments, "--dump"]) { RedirectStandardOutput = true })!;

        Assert.Matches(user is null ? "Parent death signal:" : "Parent death signal: KILL", await process.StandardOutput.ReadToEndAsync());
    }

    [Theory]
    [Needs("root")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_program_runs_as_the_user_with_its_arguments_as_they_are(bool hasSetpriv)
    {
        var user = SystemUser.Find()!;
        var (program, arguments) = SystemUser.Wrap(user, "sh", ["-c", "id -u; printf '%s|' \"$@\"", "sh", "a b", "\"c\"", "-x", "$HOME"], hasSetpriv);
        var (exitCode, output) = await CommandRunner.RunAsync(program, arguments, CancellationToken.None);

        Assert.Equal((0, $"{user.Id}\na b|\"c\"|-x|$HOME|"), (exitCode, output));
    }
}
