namespace Armadillo.Testing.Hints;

/// <summary>The causes that a hint can name, those with the strongest evidence first.</summary>
internal enum HintKind
{
    ServerError,
    EndedConnection,
    OtherSetUp,
    LostObject,
    Startup,
    RowOrder,
    EarlierState,
}

/// <summary>
/// A line for a failed test. It states something that the library has seen during or about that very test, and its remedy cures the
/// failure. A test gets at most one, and a test that fails for a reason of its own gets none.
/// </summary>
internal sealed record Hint(HintKind Kind, string Text)
{
    public static Hint RepeatedSeed { get; } = new(
        HintKind.Startup,
        "the application of this test failed to start with a duplicate key, and the baseline has the rows that an earlier start has "
        + "seeded. Let the seed skip rows that exist.");

    public static Hint EndedConnection(IEnumerable<string> causes) => new(
        HintKind.EndedConnection,
        $"this test has lost a connection, and {string.Join("; before that, ", causes)}. "
        + "Open a new connection in each test, with the fixture's current connection string.");

    public static Hint ObjectOfOtherSetUp(string name, string writer) => new(
        HintKind.OtherSetUp,
        $"{name} existed during the set-up of {writer}, whose work only its own tests see. To share that work, write "
        + "await fixture.OnceAsync(\"name\", token => SeedAsync(token)) in each set-up that needs it.");

    public static Hint LostObject(string name, string loss) => new(HintKind.LostObject, $"an earlier reset has removed {name}. {loss}");

    public static Hint LostSharedData(string name, string reason) => new(
        HintKind.LostObject,
        $"{name} is missing on fresh servers, which have only the spec's Migrations and what OnStartedAsync writes. Create it there. "
        + $"Why the previous servers were replaced: {reason}");

    public static Hint RowOrder(string table, string server) => new(
        HintKind.RowOrder,
        $"the order of the rows in {table} on {server} has changed in earlier tests, and this test has read them without a unique "
        + $"order. {Limitations.RowOrderRemedy}");
}

/// <summary>
/// What the library could not do, where nothing shows whether a test has suffered from it. A run that has failed tests shows each of these
/// once, as a warning that belongs to no test.
/// </summary>
internal static class Limitations
{
    public const string RowOrderRemedy = $"Sort by a unique key, or set Tests:{nameof(TestOptions.RestoreRowOrder)} to true.";

    public static string RowOrder(string table, string server) =>
        $"the order of the rows in {table} on {server} has changed, which affects queries that do not sort them. {RowOrderRemedy}";
}
