using System.ComponentModel;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Records;

/// <summary>
/// Reads the data of one server as records with named fields, for sweeps without an invariant and for the report of a failed test. A kit
/// derives from this class and registers it with <c>WithRecordReader</c>. It connects directly, and keeps no connection between two calls,
/// because a reset comes in between.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class RecordReader
{
    /// <summary>
    /// The highest <see cref="RecordSet.MaxRecords"/> up to which the reader returns whole tables. Default:
    /// <see cref="RecordTable.MaxRecords"/>.
    /// </summary>
    public virtual int HighestLimit => RecordTable.MaxRecords;

    /// <summary>For the reader of an isolated resource: whether a new one has no records. Default: false.</summary>
    public virtual bool StartsEmpty => false;

    /// <summary>
    /// If the cleanup after a test removes only a part of the changes, a sentence that says so and gives the remedy. Sweeps do not use such
    /// a reader. Default: none, because the server is reset.
    /// </summary>
    public virtual string? ResetGap => null;

    /// <summary>Returns the command with which a developer connects to this data while a failed test is paused. Default: none.</summary>
    public virtual ConnectCommand? GetConnectCommand() => null;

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
internal sealed record KitRecordReaders(Func<IEnumerable<(string Server, RecordReader Reader)>> Create)
{
    /// <summary>Returns a reader for each server of a topology that has one, with the name of its instance.</summary>
    public static IEnumerable<(string Server, RecordReader Reader)> CreateAll(Topology topology) => topology.Parts.Services.Provider
        .GetServices<KitRecordReaders>().SelectMany(kit => kit.Create()).Concat(DbConnectionRecords.CreateAll(topology))
        .DistinctBy(entry => entry.Server);
}

/// <summary>Gives the core the reader for one type of isolated resource.</summary>
/// <param name="Type">The type that test classes ask for.</param>
/// <param name="Create">Returns the reader for a resource; null when the reader of its server covers it.</param>
internal sealed record KitResourceReaders(Type Type, Func<object, RecordReader?> Create);
