using System.ComponentModel;

namespace Armadillo.Testing.Records;

/// <summary>
/// Reads the data of one server as records with named fields, for sweeps without an invariant. A kit derives from this class and registers
/// it with <c>WithRecordReader</c>. It connects directly, and keeps no connection between two calls, because a reset comes in between.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class RecordReader
{
    /// <summary>Reads the tables that are wanted. It leaves out, and reports, what the spec excludes from the reset.</summary>
    /// <param name="records">Says which tables are wanted, and gets them.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public abstract Task ReadAsync(RecordSet records, CancellationToken cancellationToken);

    /// <summary>Reads which other tables a request to a table can reach. Default: unknown, so it may reach all.</summary>
    /// <param name="cancellationToken">Cancels the read.</param>
    public virtual Task<TableGraph?> ReadSchemaAsync(CancellationToken cancellationToken) => Task.FromResult<TableGraph?>(null);

    /// <summary>
    /// Finds the revisions that the server has generated in a value, such as a field of a response. If a revision differs between
    /// undisturbed runs, a sweep masks all of it, and not only the characters that happen to differ. Default: none.
    /// </summary>
    /// <param name="text">The value.</param>
    /// <returns>The positions, in ascending order.</returns>
    public virtual IEnumerable<Range> FindRevisions(string text) => [];
}

/// <summary>Gives the core the readers of one kit.</summary>
/// <param name="Create">Returns a reader for each such server of the current topology, with the name of its instance.</param>
internal sealed record KitRecordReaders(Func<IEnumerable<(string Server, RecordReader Reader)>> Create);
