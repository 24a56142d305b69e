using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Decides whether a request that only reads can see a state that no serial order with a writer shows.</summary>
internal static class ReaderEvidence
{
    /// <summary>Before a change or a deletion, a reader may send statements that its test has not seen, such as one for each row.</summary>
    public static bool IsWorthCopies(RequestRun reader, ExaminedRequest writer) => writer.Copies is [var copy, ..]
        && (MaySeeMixedData(reader, copy, writer.Access.Writes) || copy.Changes.Any(row => row.Kind == RowKind.Removed));

    /// <summary>One statement sees one state, and one effect has none in between, so it takes two of either on what both use.</summary>
    /// <param name="reader">What the reading request has done.</param>
    /// <param name="writer">What the writing request has done.</param>
    /// <param name="written">The tables that it writes, which include those of its triggers and cascades.</param>
    public static bool MaySeeMixedData(RequestRun reader, RequestRun writer, HashSet<string> written)
    {
        var reads = reader.Statements.Select(statement => statement.Request.Footprint).OfType<RequestFootprint>()
            .Where(footprint => written.Overlaps(footprint.Reads)).ToList();
        var shared = written.Intersect(reads.SelectMany(footprint => footprint.Reads)).ToHashSet();
        var areNamed = shared.IsSubsetOf(CopyComparison.ListWrittenTables(writer.Effects));
        var writeCount = writer.Effects.Count(effect => !areNamed || shared.Overlaps(effect.Request.Footprint?.Writes ?? []));
        return reads.Count > 1 || (reads.Count == 1 && writeCount > 1);
    }
}
