namespace TestRunner.Planted;

/// <summary>
/// Reads what the planted tests do from the directory in <c>PLANTED_DIRECTORY</c>. The file <c>NAME.plan</c> has one word for each
/// run of a test, and <c>NAME.runs</c> gets one line for each. A test without a plan passes.
/// </summary>
internal static class Plan
{
    private static readonly string? _directory = Environment.GetEnvironmentVariable("PLANTED_DIRECTORY");

    /// <summary>Returns what the next run of a test does.</summary>
    public static string GetNext(string test) => Read($"{test}.plan").ElementAtOrDefault(Read($"{test}.runs").Length) ?? "pass";

    public static async Task FollowAsync(string test)
    {
        var action = GetNext(test);
        if (_directory is not null)
        {
            await File.AppendAllLinesAsync(Path.Combine(_directory, $"{test}.runs"), [action]);
        }

        switch (action)
        {
            case "fail":
                Assert.Fail($"planted failure of {test}\nsecond line of the message");
                break;
            case "crash":
                Environment.Exit(1);
                break;
            case "hang":
                await new TaskCompletionSource().Task;
                break;
        }
    }

    private static string[] Read(string name) =>
        _directory is not null && File.Exists(Path.Combine(_directory, name)) ? File.ReadAllLines(Path.Combine(_directory, name)) : [];
}
