using System.Collections.Immutable;

namespace Armadillo.Testing.Callbacks;

/// <summary>Collects the errors of steps of which none may prevent the others, where awaiting them would report only the first one.</summary>
internal sealed class Problems
{
    private ImmutableList<Exception> _all = [];

    /// <summary>Returns a single error as it is, several as one.</summary>
    public static Exception Combine(IReadOnlyList<Exception> problems) => problems.Count == 1 ? problems[0] : new AggregateException(problems).Flatten();

    /// <summary>The errors so far, oldest first.</summary>
    public IReadOnlyList<Exception> All => _all;

    public void Add(Exception problem) => ImmutableInterlocked.Update(ref _all, all => all.Add(problem));

    /// <summary>Runs a step. Does not throw.</summary>
    public async Task TryAsync(Func<Task> step)
    {
        try
        {
            await step().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            Add(e);
        }
    }

    /// <exception cref="AggregateException">There are several; a single one is thrown as it is.</exception>
    public void ThrowIfAny()
    {
        if (_all.Count > 0)
        {
            throw Combine(_all);
        }
    }
}
