using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Chaos.Queues;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>What the queue workloads share: publishing, draining the queue at the end, and the check.</summary>
/// <remarks>
/// A message may be lost or merely stuck behind a consumer that has not recovered. It counts as lost only when a <em>marker</em>, which is
/// published after all others, has been delivered and nothing new has followed for a while.
/// </remarks>
internal abstract partial class QueueRun(
    WorkloadContext context,
    IReadOnlyList<string> kinds,
    QueueGuarantees guarantees,
    Func<ChaosClient, ChaosMessage, CancellationToken, Task> publish)
    : WorkloadRun<ChaosQueueCommand, object>(context, kinds, static command => command.Action)
{
    private const int KeysPerClient = 2;

    private readonly HashSet<string> _markers = new(StringComparer.Ordinal);
    private long _messageCount;
    private DrainedQueue? _drained;

    public sealed override async Task FinishAsync(FinalPhase phase)
    {
        var required = Enumerable.Range(0, History.Count)
            .Where(index => History[index] is { Input.Message: not null, Outcome: OperationOutcome.Succeeded }).ToList();
        List<FinalReader> readers = [.. phase.Clients.Where(IsReader).Select(client => phase.CreateReader(client))];
        var (knownCount, totalCount, lastActivity) = (0, 0, Elapsed);
        var (hasMarker, hasBacklog) = (false, false);
        while (true)
        {
            // While a backlog is being delivered, the first marker is on its way.
            if (!hasMarker && !hasBacklog)
            {
                await PublishAsync(phase.NextClient(), isMarker: true, phase.CancellationToken).ConfigureAwait(false);
            }

            var roundStart = Elapsed;
            await Task.WhenAll(readers.Select(reader => FetchAsync(phase, reader))).ConfigureAwait(false);
            var views = GetViews();
            var delivered = views.ConvertAll(view => view.Select(delivery => delivery.Id).ToHashSet(StringComparer.Ordinal));
            hasMarker = delivered.Count > 0 && delivered.TrueForAll(ids => ids.Overlaps(_markers));
            var newKnownCount = delivered.Sum(ids => required.Count(index => ids.Contains(History[index].Input.Message!.Id)));
            if (newKnownCount > knownCount || views.Sum(view => view.Count) > totalCount)
            {
                lastActivity = Elapsed;
                totalCount = views.Sum(view => view.Count);
            }

            hasBacklog = newKnownCount > knownCount;
            if (hasBacklog)
            {
                knownCount = newKnownCount;
                phase.ReportProgress();
            }

            // A duplicate may come after all messages have been delivered once.
            var isComplete = newKnownCount == required.Count * views.Count && !guarantees.HasFlag(QueueGuarantees.AtMostOnce);
            var isOverdue = phase.IsOverdue;
            var failing = readers.FindAll(reader => reader.Error is not null);
            var canLeaveOut = failing.Count == 0 || (!Context.RequiresEveryClient && failing.Count < readers.Count);
            if (hasMarker && canLeaveOut && (isComplete || isOverdue || roundStart - lastActivity >= Context.SettleTimeout))
            {
                _drained = new DrainedQueue(required, _markers);
                phase.ReportReaders(readers, failing);
                return;
            }

            if (isOverdue)
            {
                throw phase.CreateTimeout("the delivery of a newly published message", failing);
            }

            await phase.PauseAsync().ConfigureAwait(false);
        }
    }

    public sealed override CheckResult Check(CheckLimits limits, CancellationToken cancellationToken)
    {
        StopRecording();
        var results = GetViews().ConvertAll(view => QueueCheck.Run(History, view, guarantees, _drained));
        return results.Find(result => result.Verdict == Verdict.Violated)
            ?? results.Find(result => result.Verdict == Verdict.Unknown)
            ?? results.FirstOrDefault()
            ?? CheckResult.Unknown("The processed messages could not be read at the end.");
    }

    /// <summary>Returns whether a client gets deliveries, or reads them.</summary>
    protected abstract bool IsReader(ChaosClient client);

    /// <summary>Gets the deliveries that are available at the end of the run.</summary>
    protected abstract Task FetchAsync(FinalPhase phase, FinalReader reader);

    /// <summary>Returns all deliveries in their order, once for each party that should know all of them.</summary>
    protected abstract List<List<Delivery>> GetViews();

    /// <summary>Keeps the history from changing while it is checked and saved.</summary>
    protected virtual void StopRecording()
    {
    }

    /// <summary>An application's queue outlives a run, so it may still have messages of an earlier one.</summary>
    protected bool IsFromOtherRun(string? id) =>
        id is not null && !id.StartsWith(Context.RunId, StringComparison.Ordinal) && MessageId().IsMatch(id);

    protected async Task<bool> PublishAsync(ChaosClient client, bool isMarker, CancellationToken cancellationToken)
    {
        var message = new ChaosMessage(
            string.Create(CultureInfo.InvariantCulture, $"{Context.RunId}-{Interlocked.Increment(ref _messageCount)}"),
            string.Create(CultureInfo.InvariantCulture, $"key-{(client.Number * KeysPerClient) + client.Random.Next(KeysPerClient)}"));
        if (isMarker)
        {
            _markers.Add(message.Id);
        }

        var command = new ChaosQueueCommand(ChaosQueueCommand.Publish, message);
        return await CallAsync(client, command, InvokeAsync, cancellationToken).ConfigureAwait(false) is not null;

        async Task<object> InvokeAsync(CancellationToken token)
        {
            await publish(client, message, token).ConfigureAwait(false);
            return Acknowledgement.Instance;
        }
    }

    [GeneratedRegex("^chaos_[0-9a-f]{8}-[0-9]+$")]
    private static partial Regex MessageId();
}
