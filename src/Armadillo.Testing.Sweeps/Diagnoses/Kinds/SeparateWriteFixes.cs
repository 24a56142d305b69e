namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>Chooses the fix for writes that a failure can separate. A transaction holds only the writes to one data store.</summary>
internal static class SeparateWriteFixes
{
    private const string Outbox = "store what is left to do in the database (an outbox), and let a job do it until it is confirmed";

    /// <param name="done">The write before the failure.</param>
    /// <param name="missing">The write after it.</param>
    /// <param name="writes">All writes of the action.</param>
    /// <param name="mayBeCache">Whether the missing write sets or deletes a key.</param>
    public static string Choose(WireRequest done, WireRequest missing, IEnumerable<WireRequest> writes, bool mayBeCache = false)
    {
        var server = done.Pattern.Server;
        if (missing.Pattern.Server != server)
        {
            var cache = mayBeCache ? "If the key is a cache, put the version of the data into it. Otherwise" : "Instead";
            return $"no transaction spans {server} and {missing.Pattern.Server}. {cache}, {Outbox}";
        }

        if (done.IsOutgoing)
        {
            return Outbox;
        }

        var fix = done.IsSql ? BugKind.SeparateWrites.SqlFix : BugKind.SeparateWrites.OtherFix;
        var others = writes.Select(write => write.Pattern.Server).Where(other => other != server).Distinct().ToList();
        return others.Count == 0 ? fix : $"on {server}, {fix}. That cannot include {string.Join(" or ", others)}, so {Outbox}";
    }
}
