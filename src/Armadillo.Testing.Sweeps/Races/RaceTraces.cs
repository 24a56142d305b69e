using Armadillo.Testing.Sweeps.Diagnoses;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>Keeps the serial orders of a sweep, and has a failed order diagnosed beside them.</summary>
/// <param name="actionCount">The number of actions, each of which is first in one serial order.</param>
internal sealed class RaceTraces(int actionCount)
{
    private readonly List<List<RaceStep>> _serialOrders = [];

    public void AddIfSerial(List<RaceStep> order)
    {
        var actions = order.Select(step => step.Action).Where(action => action != RaceKnowledge.JobLetter).ToList();
        var turnCount = actions.Where((action, index) => index == 0 || actions[index - 1] != action).Count();
        if (_serialOrders.Count < actionCount && turnCount == actions.Distinct().Count())
        {
            _serialOrders.Add(order);
        }
    }

    /// <returns>Null when the order fits no kind of bug.</returns>
    public Diagnosis? Diagnose(List<RaceStep> order, IReadOnlyList<ActionOutcome?> outcomes, Exception failure) => Diagnosis.TryFind(() =>
        RaceDiagnoses.Find(new RaceEvidence(ToTrace(order), _serialOrders.ConvertAll(ToTrace), outcomes, WrongRows.Of(failure))));

    /// <summary>A request that has waited for a lock was carried out in the step in which it went on.</summary>
    private static RunTrace ToTrace(List<RaceStep> order)
    {
        var carriedOut = order.Where((step, index) => step.Request is { } request
            && index == (request.HasWaited ? order.FindLastIndex(IsOf(request)) : order.FindIndex(IsOf(request))));
        return new RunTrace([.. carriedOut.Select(step => new ActionRequest(step.Action, step.Request!.Request, step.Request.Response))]);

        static Predicate<RaceStep> IsOf(RaceRequest request) => step => step.Request == request;
    }
}
