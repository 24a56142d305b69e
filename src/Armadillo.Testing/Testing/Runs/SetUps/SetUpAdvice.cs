namespace Armadillo.Testing.Runs;

/// <summary>What messages say when a test cannot start with exactly the data of its fixture and its class.</summary>
internal static class SetUpAdvice
{
    private const string Shared = $"Tests:{nameof(TestOptions.ClassSetUps)}={nameof(ClassSetUpMode.Shared)}";
    private const string ForEachTest = "Write that data in the set-up of each test, or in the fixture's OnStartedAsync.";

    public static string Skipped(string writer, string idle) =>
        $"{ReplaceFlag(writer, idle)} If the classes are meant to differ, give each its own set-up.";

    public static string SkippedForTest(string writer, string idle) =>
        $"{ReplaceFlag(writer, idle)} If a shared factory seeds at its first use, call its StartServer() in the set-up of the class. "
        + "If the tests are meant to differ, give one of them an attribute, such as a category.";

    public static string MayLack(string writer) =>
        $"A request of its set-up has failed, and only the tests of {writer} see what the set-up of that class wrote. To share that work, "
        + "write await fixture.OnceAsync(\"name\", token => SeedAsync(token)) in each set-up that needs it.";

    public static string Overlapped(SetUp setUp) =>
        $"other tests used the servers while {setUp.Name} was set up, and this test runner cannot hold them back. "
        + $"What that set-up wrote may have been reset. {ForEachTest}";

    public static string Stalled(SetUp setUp) =>
        $"the set-up or teardown of {setUp.Name} kept other tests waiting and left the servers idle for Tests:IdleTimeout, "
        + "so they went on. What it wrote afterwards through a stored address may be lost. A set-up should not wait for the tests "
        + "of another class. If it is only slow, raise the timeout.";

    public static string ResetByCallback(SetUp setUp, Instance server) =>
        $"a callback resets {server.Name}, and does not keep what the set-up of {setUp.Name} wrote. {ForEachTest}";

    public static string Replaced(SetUp setUp, Topology replaced)
    {
        var cause = replaced.Parts.Use.ReplacedBecause is { } reason ? $" The cause: {reason}." : "";
        return $"a fresh topology has replaced the one to which the set-up of {setUp.Name} had access, and lacks what that wrote."
            + $"{replaced.HideSecrets(cause)} {ForEachTest}";
    }

    public static string NotSaved(SetUp setUp, Exception cause) =>
        $"what the set-up of {setUp.Name} wrote could not be saved: {cause.Message}";

    public static string Leaked(SetUp writer, Instance server) =>
        $"{server.Name} holds what the set-up of {writer.Name} wrote, and has room for only one baseline, so later classes see it too. "
        + $"If that is intended, set {Shared}. Otherwise write that data in the set-up of each test.";

    public static InvalidOperationException Refuse(string cause) =>
        new($"The test cannot start with the data of its fixture and its class, because {cause}");

    private static string ReplaceFlag(string writer, string idle) =>
        $"The same set-up wrote to the servers for {writer} and wrote nothing for {idle}, which lacks that data. Replace a static flag "
        + "with await fixture.OnceAsync(\"name\", token => SeedAsync(token)).";
}
