namespace Armadillo.Testing.ArangoDb.Programs;

/// <summary>The emulator accepts every option for queries and transactions, which change results. It uses only some of them.</summary>
internal static class EmulatedOptions
{
    private static readonly string[] _used =
    [
        "query.allow-collections-in-expressions", "query.fail-on-warning", "query.memory-limit", "query.memory-limit-override",
        "query.require-with", "query.slow-streaming-threshold", "query.slow-threshold", "query.tracking", "query.tracking-slow-queries",
        "query.tracking-with-bindvars", "transaction.streaming-idle-timeout", "transaction.streaming-max-transaction-size",
    ];

    /// <exception cref="TestSkippedException">The emulator would ignore one of the options.</exception>
    public static void SkipIfUnused(StartupOptions options)
    {
        var unused = options.Names.Where(name => name.Split('.')[0] is "query" or "transaction").Except(_used).ToList();
        if (unused.Count > 0)
        {
            throw new TestSkippedException(
                $"The emulator accepts {string.Join(" and ", unused)}, but that has no effect there. "
                + "Choose a real server with ARMADILLO_ARANGOD.");
        }
    }
}
