using Armadillo.Testing.Adapters;
using Armadillo.Testing.Ownership;

namespace Armadillo.Testing;

/// <summary>Lets the set-ups of several test classes share work, such as a large seed.</summary>
public static class OnceExtensions
{
    /// <summary>
    /// Runs work once for the fixture's topology. The tests of each set-up that calls this method with the same name start with what the
    /// work has written, and other tests do not. Call it before the set-up writes data of its own.
    /// </summary>
    /// <remarks>
    /// Parallel callers wait for the first one, and all of them get an exception of the work. On servers that are not reset, and in a
    /// set-up of the whole run, all tests see the data.
    /// </remarks>
    /// <example>
    /// <code>
    /// await club.OnceAsync("countries", token => SeedCountriesAsync(token));
    /// </code>
    /// </example>
    /// <param name="fixture">The fixture of the servers to which the work writes.</param>
    /// <param name="name">Identifies the work. It is case-sensitive.</param>
    /// <param name="work">The work. Only that of the first caller runs.</param>
    /// <param name="cancellationToken">Cancels the work, which then counts as failed.</param>
    /// <exception cref="InvalidOperationException">The data cannot be kept apart from other data; the message says why.</exception>
    public static Task OnceAsync(
        this ITopologyFixture fixture, string name, Func<CancellationToken, Task> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(fixture);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentNullException.ThrowIfNull(work);
        return fixture.RunOnceAsync(new OnceCall(name, typeof(void), RunAsync, cancellationToken));

        async Task<object?> RunAsync(CancellationToken token)
        {
            await work(token).ConfigureAwait(false);
            return null;
        }
    }

    /// <inheritdoc cref="OnceAsync(ITopologyFixture, string, Func{CancellationToken, Task}, CancellationToken)"/>
    /// <typeparam name="TResult">The result of the work, such as the IDs of its rows.</typeparam>
    /// <returns>The same result for every caller.</returns>
    public static async Task<TResult> OnceAsync<TResult>(
        this ITopologyFixture fixture,
        string name,
        Func<CancellationToken, Task<TResult>> work,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(fixture);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentNullException.ThrowIfNull(work);
        var call = new OnceCall(name, typeof(TResult), async token => await work(token).ConfigureAwait(false), cancellationToken);
        return (TResult)(await fixture.RunOnceAsync(call).ConfigureAwait(false))!;
    }
}
