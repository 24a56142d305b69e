using Armadillo.Testing.Adapters;
using Armadillo.Testing.Runs;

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
    /// <para>
    /// The library saves the state of the servers after the work of <c>OnceAsync</c>. It cannot merge two such states, and running the work
    /// again would repeat its effects outside the servers. So the call or the class's tests fail unless the next four rules hold.
    /// </para>
    /// <para>
    /// The call comes before any write of the set-up. The writes of a background service count too. A write that is still under way cannot
    /// be told from the work, and becomes part of its data.
    /// </para>
    /// <para>
    /// Work that runs after other work is built on it. If one class calls <c>"countries"</c> and then <c>"prices"</c>, another cannot call
    /// only <c>"prices"</c>. To state that dependency, call <c>"countries"</c> at the beginning of the work of <c>"prices"</c>.
    /// </para>
    /// <para>All callers start from the same data. Collections whose own set-ups have written to one topology need different names.</para>
    /// <para>The work writes only to the servers of its fixture.</para>
    /// <para>
    /// xUnit v2 initializes the fixtures of a class in parallel, so keep the call and the writes in one of them. The call also works in a
    /// per-test set-up, at the cost of up to three more resets. It does not fill an isolated resource such as a <c>TestDatabase</c>. Data
    /// that all tests need is faster in the fixture's <c>Migrations</c> or <c>OnStartedAsync</c>.
    /// </para>
    /// <para>
    /// On a server with <c>ResetDataDirectory</c>, nothing shows whether a caller of <c>OnceAsync</c> has written before the call. The call
    /// is refused if the set-up of its class has asked for the address. The writes of a test, and those through a stored address, go
    /// unnoticed.
    /// </para>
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
