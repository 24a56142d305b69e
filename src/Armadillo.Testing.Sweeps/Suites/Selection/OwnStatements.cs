namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Tells the statements of a request from background work that has only overlapped with it. What a worker sends beside both the original
/// and its copy is work that the request has handed over, and counts as its own.
/// </summary>
internal static class OwnStatements
{
    public static RequestRun OfOriginal(RequestRun original, CopyRun copy)
    {
        var repeated = ListShapes(copy);
        return original with { Statements = [.. original.Statements.Where(sent => !sent.IsBackground || repeated.Contains(sent.Shape))] };
    }

    /// <summary>What follows a message is the work of its consumer, for which only a copy waits.</summary>
    public static CopyRun OfCopy(CopyRun copy, RequestRun original)
    {
        var repeated = ListShapes(original);
        var beforeMessage = copy.Statements.TakeWhile(statement => statement.Request.HasResponse || statement.Request.IsUnreadable).Count();
        return copy with { Statements = [.. copy.Statements.Where(IsOwn)] };

        bool IsOwn(LoggedRequest statement, int index) =>
            !statement.IsBackground || index > beforeMessage || repeated.Contains(statement.Shape);
    }

    private static HashSet<string> ListShapes(RequestRun run) => [.. run.Statements.Select(statement => statement.Shape)];
}
