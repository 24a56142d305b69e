namespace Armadillo.Testing.TestLifetime.SetUps;

/// <summary>What messages say when a test cannot start with exactly the data of its fixture and its class.</summary>
internal static class SetUpAdvice
{
    private const string ForAllClasses = "Create data that several classes need in the fixture's Migrations or OnStartedAsync";
    private const string ForEachTest = "Write that data in the set-up of each test, or in the fixture's OnStartedAsync.";

    public static string OnlyForItsTests(SetUp writer) =>
        $"the set-up of {writer.Name} wrote to the servers, and only its own tests see that. {ForAllClasses}, "
        + "or call CaptureBaselineAsync after it.";

    public static string Inherited(SetUp reader, SetUp writer) =>
        $"the test starts with what the set-up of {writer.Name} wrote, because the same code wrote nothing for {reader.Name}";

    public static string CreatedBy(SetUp creator) =>
        $"the test starts with whatever the set-up of {creator.Name} wrote, because that set-up created the fixture";

    public static string Overlapped(SetUp setUp) =>
        $"other tests used the servers while {setUp.Name} was set up, and this test runner cannot hold them back. "
        + $"What that set-up wrote may have been reset. {ForEachTest}";

    public static string Stalled(SetUp setUp) =>
        $"the set-up or teardown of {setUp.Name} kept other tests waiting and left the servers idle for Tests:IdleTimeout, "
        + "so they went on. What it wrote afterwards through a stored address may be lost. If it waits for another class, "
        + "remove that lock: classes take turns without it. If it is slow, raise the timeout.";

    public static string ResetByCallback(SetUp setUp, Instance server) =>
        $"a callback resets {server.Name}, and does not keep what the set-up of {setUp.Name} wrote. {ForEachTest}";

    public static string Replaced(SetUp setUp) =>
        $"a fresh topology has replaced the one to which the set-up of {setUp.Name} had access, and lacks what that wrote. {ForEachTest}";

    public static string NotSaved(SetUp setUp, Exception cause) =>
        $"what the set-up of {setUp.Name} wrote could not be saved: {cause.Message}";

    public static string Leaked(SetUp writer, Instance server) =>
        $"{server.Name} holds what the set-up of {writer.Name} wrote, and has room for only one baseline. {ForEachTest}";

    public static string MixedStartup(SetUp writer, string application) =>
        $"{application} is shared, and what it wrote at startup cannot be separated from what the set-up of {writer.Name} had written "
        + "before. Start the application in the fixture that holds it, for example with StartServer().";

    public static InvalidOperationException Refuse(string cause) =>
        new($"The test cannot start with the data of its fixture and its class, because {cause}");
}
