namespace Armadillo.Testing.Sweeps;

/// <summary>Names the orders in which actions can run one after the other, such as <c>AB</c> and <c>BA</c>.</summary>
internal static class SerialOrders
{
    /// <summary>Returns all orders of some of the actions, in alphabetical order.</summary>
    /// <param name="actionCount">The number of actions.</param>
    /// <param name="length">How many of them run.</param>
    public static List<string> List(int actionCount, int length)
    {
        var letters = Enumerable.Range(0, actionCount).Select(SweepActions.GetLetter).ToList();
        List<string> orders = [""];
        for (var position = 0; position < length; position++)
        {
            orders = [.. orders.SelectMany(order => letters.Except(order).Select(letter => order + letter))];
        }

        return orders;
    }

    /// <summary>Returns the order in which actions have run; null if one has begun before another has ended.</summary>
    public static string? Find(IReadOnlyList<ActionOutcome?> outcomes)
    {
        var actions = outcomes.Select((outcome, index) => (Letter: SweepActions.GetLetter(index), Outcome: outcome!))
            .OrderBy(action => action.Outcome.StartTimestamp).ToList();
        var overlap = actions.Zip(actions.Skip(1)).Any(pair => pair.Second.Outcome.StartTimestamp < pair.First.Outcome.EndTimestamp);
        return overlap ? null : string.Concat(actions.Select(action => action.Letter));
    }

    /// <summary>Returns an order as words, such as <c>A, then B</c>.</summary>
    public static string Describe(string order) => string.Join(", then ", order.ToCharArray());
}
