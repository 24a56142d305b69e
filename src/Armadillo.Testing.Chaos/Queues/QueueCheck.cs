using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Queues;

/// <summary>A message that a consumer has processed.</summary>
/// <param name="Id">Its ID.</param>
/// <param name="Operation">The index of the delivery, or of the read that shows it.</param>
internal readonly record struct Delivery(string? Id, int Operation);

/// <summary>What must have been delivered, once the queue is drained.</summary>
/// <param name="Required">The indexes of the publishes that were acknowledged before the draining began.</param>
/// <param name="Markers">The IDs of the messages that were published after those.</param>
internal sealed record DrainedQueue(IReadOnlyList<int> Required, IReadOnlySet<string> Markers);

/// <summary>Compares the deliveries of a queue with its publishes.</summary>
internal sealed class QueueCheck
{
    private readonly IReadOnlyList<Operation<ChaosQueueCommand, object>> _history;
    private readonly IReadOnlyList<Delivery> _deliveries;
    private readonly Dictionary<string, int> _publishes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Delivery> _firstDeliveries = new(StringComparer.Ordinal);
    private readonly List<Delivery> _invented = [];
    private readonly List<Delivery> _repeated = [];
    private readonly List<(string Late, string Early)> _reordered = [];
    private readonly List<string> _problems = [];
    private readonly List<int> _evidence = [];
    private readonly List<int> _affected = [];

    private QueueCheck(IReadOnlyList<Operation<ChaosQueueCommand, object>> history, IReadOnlyList<Delivery> deliveries)
    {
        (_history, _deliveries) = (history, deliveries);
        for (var index = 0; index < history.Count; index++)
        {
            if (history[index].Input.Message is { } message)
            {
                _publishes.Add(message.Id, index);
            }
        }
    }

    /// <param name="history">The operations.</param>
    /// <param name="deliveries">The deliveries, in their order.</param>
    /// <param name="guarantees">What the queue promises.</param>
    /// <param name="drained">Null if the run ended early, so that a missing message may still be in the queue.</param>
    public static CheckResult Run(
        IReadOnlyList<Operation<ChaosQueueCommand, object>> history,
        IReadOnlyList<Delivery> deliveries,
        QueueGuarantees guarantees,
        DrainedQueue? drained)
    {
        var check = new QueueCheck(history, deliveries);
        check.Classify();
        return check.Judge(guarantees, drained);
    }

    private void Classify()
    {
        var newestByKey = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var delivery in _deliveries)
        {
            if (delivery.Id is not { } id || !_publishes.TryGetValue(id, out var index)
                || _history[index].Outcome == OperationOutcome.Failed || _history[delivery.Operation].End < _history[index].Start)
            {
                _invented.Add(delivery);
                continue;
            }

            if (!_firstDeliveries.TryAdd(id, delivery))
            {
                _repeated.Add(delivery);
                continue;
            }

            // A publish with an unknown outcome may reach the queue after any later one.
            var publish = _history[index];
            var key = publish.Input.Message!.Key;
            if (!newestByKey.TryGetValue(key, out var newest) || _publishes[newest] < index)
            {
                newestByKey[key] = id;
            }
            else if (publish.Outcome == OperationOutcome.Succeeded)
            {
                _reordered.Add((id, newest));
            }
        }
    }

    private CheckResult Judge(QueueGuarantees guarantees, DrainedQueue? drained)
    {
        var marker = _deliveries.FirstOrDefault(delivery => delivery.Id is not null && drained?.Markers.Contains(delivery.Id) == true);
        var lost = marker.Id is null ? [] : drained!.Required.Where(index => !_firstDeliveries.ContainsKey(GetId(index))).ToList();
        if (guarantees.HasFlag(QueueGuarantees.AtLeastOnce) && lost.Count > 0)
        {
            _problems.Add($"The queue has lost {ValueText.Count(lost.Count, "acknowledged message")} of "
                + $"{ValueText.Number(drained!.Required.Count)}: {ValueText.Format(lost.Select(GetId))}. A later message was delivered, "
                + "and then nothing new for the SettleTimeout.");
            _evidence.AddRange([lost[0], _publishes[marker.Id!], marker.Operation]);
            _affected.AddRange(lost);
        }

        if (guarantees.HasFlag(QueueGuarantees.AtMostOnce))
        {
            ReportDuplicates();
        }

        if (guarantees.HasFlag(QueueGuarantees.OrderedByKey))
        {
            ReportReordered();
        }

        ReportInvented();
        if (_problems.Count > 0)
        {
            // Keeps the last mention of an operation, so that a read which shows several problems comes after all of their publishes.
            List<int> evidence = [.. Enumerable.Reverse(_evidence).Distinct().Reverse()];
            return CheckResult.Violated(string.Join(' ', _problems), _history, evidence).WithAffected(_affected.Distinct());
        }

        if (marker.Id is null)
        {
            return CheckResult.Unknown("The queue was not drained at the end.");
        }

        if (lost.Count == drained!.Required.Count)
        {
            return CheckResult.Unknown("No message from before the end of the run was delivered.");
        }

        return CheckResult.Valid($"The queue kept its guarantees ({guarantees}) for "
            + $"{ValueText.Count(drained.Required.Count, "acknowledged message")}: {ValueText.Number(lost.Count)} lost, "
            + $"{ValueText.Number(_repeated.Count)} delivered again, {ValueText.Number(_reordered.Count)} out of order, none invented.");
    }

    private void ReportDuplicates()
    {
        if (_repeated is [var first, ..])
        {
            var ids = _repeated.Select(delivery => delivery.Id!).Distinct().ToList();
            _problems.Add($"The queue has delivered {ValueText.Count(ids.Count, "message")} more than once: {ValueText.Format(ids)}. "
                + $"The first is at the positions {FindPositions(first.Id!)} of all deliveries.");
            _evidence.AddRange([_publishes[first.Id!], _firstDeliveries[first.Id!].Operation, first.Operation]);
            _affected.AddRange([.. ids.Select(id => _publishes[id]), .. _repeated.Select(delivery => delivery.Operation)]);
        }
    }

    private void ReportReordered()
    {
        if (_reordered is [var (late, early), ..])
        {
            _problems.Add($"The queue has delivered {ValueText.Count(_reordered.Count, "message")} out of order. For example, "
                + $"{ValueText.Format(late)} was acknowledged before {ValueText.Format(early)} was published, "
                + "but they are at the positions "
                + $"{FindPositions(late)} and {FindPositions(early)} of all deliveries.");
            _evidence.AddRange([_publishes[late], _publishes[early], _firstDeliveries[early].Operation, _firstDeliveries[late].Operation]);
            _affected.AddRange(_reordered.Select(pair => _publishes[pair.Late]));
        }
    }

    private void ReportInvented()
    {
        if (_invented is [var first, ..])
        {
            var ids = _invented.Select(delivery => delivery.Id).Distinct().ToList();
            _problems.Add($"The queue has delivered {ValueText.Count(ids.Count, "message")} that nobody had published, or whose publish "
                + $"failed: {ValueText.Format(ids)}.");
            if (first.Id is not null && _publishes.TryGetValue(first.Id, out var publish))
            {
                _evidence.Add(publish);
            }

            _evidence.Add(first.Operation);
            _affected.AddRange(_invented.Select(delivery => delivery.Operation));
        }
    }

    /// <summary>The line of a long read in the evidence may not show the message.</summary>
    private string FindPositions(string id) =>
        ValueText.Format(Enumerable.Range(0, _deliveries.Count).Where(position => _deliveries[position].Id == id).ToList());

    private string GetId(int publish) => _history[publish].Input.Message!.Id;
}
