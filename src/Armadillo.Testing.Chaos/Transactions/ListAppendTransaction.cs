namespace Armadillo.Testing.Chaos;

/// <summary>The steps of one transaction of <c>Workload.Transactions</c>.</summary>
public sealed class ListAppendTransaction
{
    private readonly ListAppendStep[] _steps;

    internal ListAppendTransaction(ListAppendStep[] steps) => _steps = steps;

    /// <summary>The steps, for example to choose a server by their keys.</summary>
    public IReadOnlyList<ListAppendStep> Steps => _steps;

    /// <summary>The steps with what they have read; null until all have run.</summary>
    internal ListAppendStep[]? Results { get; private set; }

    /// <summary>Runs the steps one after another. Call it between the start of your database transaction and its commit.</summary>
    /// <param name="append">Appends the given value to the list of the given key, and creates the list if it is missing.</param>
    /// <param name="read">Returns the values of the given key's list in order, or <see langword="null"/> if the list is missing.</param>
    public async Task RunAsync(Func<string, int, Task> append, Func<string, Task<IEnumerable<int>?>> read)
    {
        ArgumentNullException.ThrowIfNull(append);
        ArgumentNullException.ThrowIfNull(read);
        Results = null;
        ListAppendStep[] results = [.. _steps];
        for (var index = 0; index < results.Length; index++)
        {
            var step = results[index];
            if (step.Appended is { } value)
            {
                await append(step.Key, value).ConfigureAwait(false);
            }
            else
            {
                var values = await read(step.Key).ConfigureAwait(false);
                results[index] = step with { Values = values?.ToArray() ?? [] };
            }
        }

        Results = results;
    }
}
