using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;

namespace Armadillo.ArangodEmulator.Queries.Operations;

/// <summary>
/// Puts the operations of a block in the order in which arangod's default rules run them. The order decides whether a loop meets a
/// value that is not an array, and so whether the query fails.
/// </summary>
internal static class Arrangement
{
    public static List<Operation> Of(IReadOnlyList<Operation> operations, OptimizerRules rules)
    {
        var movesUp = rules.IsOn("move-filters-up") && rules.IsOn("move-calculations-up");
        var dropsUnused = rules.IsOn("remove-unnecessary-calculations");
        var arranged = new List<Operation>();
        foreach (var operation in operations)
        {
            if (!(dropsUnused && operation is LetOperation { Variable.IsUsed: false, Value.IsDeterministic: true }))
            {
                arranged.Insert(movesUp ? FindPlace(arranged, operation) : arranged.Count, operation);
            }
        }

        if (rules.IsOn("move-calculations-down"))
        {
            MoveSubqueriesDown(arranged);
        }

        for (var i = 0; i < arranged.Count; i++)
        {
            if (arranged[i] is ForOperation loop)
            {
                loop.Adopt(new LoopConditions(loop.Variable, arranged.Skip(i + 1)), rules);
            }
        }

        return arranged;
    }

    /// <summary>A filter goes before all that it does not depend on, and a calculation before such loops.</summary>
    private static int FindPlace(List<Operation> earlier, Operation operation)
    {
        var place = earlier.Count;
        var expression = (operation as FilterOperation)?.Condition ?? (operation as LetOperation)?.Value;
        if (expression is not { IsDeterministic: true, HasSubquery: false })
        {
            return place;
        }

        for (var i = earlier.Count - 1; i >= 0 && CanPass(earlier[i], expression); i--)
        {
            // Filters keep their order, because one may guard the next.
            if (earlier[i] is ForOperation || (operation is FilterOperation && earlier[i] is not FilterOperation))
            {
                place = i;
            }
        }

        return place;
    }

    /// <summary>A subquery runs only for the rows that a later LIMIT passes on, unless its result chooses them.</summary>
    private static void MoveSubqueriesDown(List<Operation> operations)
    {
        for (var i = operations.Count - 1; i >= 0; i--)
        {
            if (operations[i] is not LetOperation { Value: { HasSubquery: true, IsDeterministic: true } } subquery)
            {
                continue;
            }

            var passable = operations.Skip(i + 1).TakeWhile(later =>
                later is FilterOperation or SortOperation or LimitOperation or LetOperation
                && later.Expressions.All(own => own is { IsDeterministic: true } && !own.Variables.Contains(subquery.Variable)));
            var distance = passable.ToList().FindLastIndex(static later => later is LimitOperation) + 1;
            operations.RemoveAt(i);
            operations.Insert(i + distance, subquery);
        }
    }

    private static bool CanPass(Operation operation, Expression expression) =>
        operation.Outputs is { } outputs
        && !outputs.Any(output => expression.Variables.Contains(output))
        && operation.Expressions.All(static own => own is null || own.IsDeterministic);
}
