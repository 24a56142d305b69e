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
    /// <param name="append">Gets a key and a value. Appends the value to the key's list, which it creates if that is missing.</param>
    /// <param name="read">Gets a key. Returns the values of its list in their order, or <see langword="null"/> if it is missing.</param>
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
