using System.Reflection;

namespace Armadillo.Testing.SuiteRuns;

/// <summary>Runs tests again as on another system: with the portable launcher, and without the process files and notifications of Linux.</summary>
public static class OtherSystem
{
    private static readonly TimeSpan RunTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Runs the tests and fails unless all pass.</summary>
    /// <param name="tests">The project.</param>
    /// <param name="names">Parts of the full names of the tests.</param>
    public static async Task RunTestsAsync(Assembly tests, params IEnumerable<string> names)
    {
        var root = Directory.CreateTempSubdirectory("armadillo-portable-").FullName;
        var filter = string.Join('|', names.Select(name => $"FullyQualifiedName~{name}"));
        using (var run = TestCommand.Start(TestPlatform.VSTest, tests.GetName().Name!, root, ["--nologo", "--filter", filter], ("TEST_ARMADILLO_AS_ON_OTHER_SYSTEMS", "yes")))
        {
            var (exitCode, output) = await run.WaitAsync(RunTimeout);

            Assert.True(exitCode == 0, output);
            Assert.Matches(@"Failed: +0, Passed: +[1-9]", output);
        }

        Directory.Delete(root, recursive: true);
    }
}
