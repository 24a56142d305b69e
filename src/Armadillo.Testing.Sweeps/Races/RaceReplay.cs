using System.Text.RegularExpressions;
using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>
/// Finds the order that <see cref="RaceOptions.Only"/> names. It starts from a serial order, and branches off the last run until that
/// is the order. It takes the name of a plan, and the letters of an order.
/// </summary>
internal sealed partial class RaceReplay(string only)
{
    private readonly bool _hasLetters = RaceOptions.IsLetters(only);
    private readonly Queue<string> _departures = new(Departure().Split(only).Skip(1));

    /// <summary>The actor that takes the first step.</summary>
    public string First => _hasLetters ? ListLetters()[0].ToUpperInvariant() : only.Split(' ')[0];

    /// <summary>The request that the code no longer sends as the name says, so that the name may mean another order now.</summary>
    public string? ChangedRequest { get; private set; }

    /// <summary>Whether the last run was the order. Otherwise the order has become impossible, for example through a lock.</summary>
    public bool IsFollowed { get; private set; }

    /// <summary>Returns the next plan; null when the search has ended.</summary>
    public RacePlan? Continue(RacePlan plan, IReadOnlyList<RaceStep> order)
    {
        var (index, actor) = _hasLetters ? FindLetter(order) : FindDeparture(order);
        IsFollowed = actor is null && ChangedRequest is null;
        if (actor is null || index >= order.Count || !plan.CanBranch(order, index, actor))
        {
            return null;
        }

        return order[index].Alternatives.Contains(actor) ? plan.Branch(order, index, actor) : null;
    }

    private List<string> ListLetters() => [.. Letter().Matches(only).Select(match => match.Value)];

    private (int Index, string? Actor) FindLetter(IReadOnlyList<RaceStep> order)
    {
        foreach (var (index, letter) in ListLetters().Index())
        {
            if (index == order.Count || !letter.Equals(order[index].Actor, StringComparison.OrdinalIgnoreCase))
            {
                return (index, letter.ToUpperInvariant());
            }
        }

        return (0, null);
    }

    private (int Index, string? Actor) FindDeparture(IReadOnlyList<RaceStep> order)
    {
        if (!_departures.TryDequeue(out var departure) || departure.Split(" before ", 2) is not [var actor, var request])
        {
            return (0, null);
        }

        var index = Enumerable.Range(0, order.Count).FirstOrDefault(index => RacePlan.Identify(order, index) == request, -1);
        ChangedRequest = index < 0 ? request : null;
        return (index, index < 0 ? null : actor);
    }

    [GeneratedRegex(@"; (?=[A-J][0-9]* before [A-J][0-9]*'s )")]
    private static partial Regex Departure();

    [GeneratedRegex("[A-Za-z][0-9]*")]
    private static partial Regex Letter();
}
