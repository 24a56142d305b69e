using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Reports;

/// <summary>The operations of a run, for its report.</summary>
/// <param name="History">The <see cref="History{TInput, TOutput}"/>, whose type depends on the workload.</param>
/// <param name="Summarize">Returns the operation with an index, without secrets.</param>
/// <param name="WriteJsonLines">Writes all operations, without secrets.</param>
/// <param name="Evidence">The indexes of the operations that show the violation.</param>
/// <param name="Affected">The indexes of all operations that the violation affects.</param>
/// <param name="Servers">The server of each client; null where it is not known.</param>
internal sealed record RunRecording(
    object History,
    Func<int, OperationSummary> Summarize,
    Action<Stream> WriteJsonLines,
    IReadOnlyList<int> Evidence,
    IReadOnlyList<int> Affected,
    IReadOnlyList<string?> Servers);
