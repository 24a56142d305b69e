using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>
/// What a kit does to its servers after a test. Before that, this library heals links and resumes suspended instances; it starts
/// stopped instances between the calls of the two methods. Register it in the container; there may be several.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ITestCleanup
{
    /// <summary>Remembers the state that each test finds. Called once for each topology, before the first test that has it to itself. Default: nothing.</summary>
    /// <param name="cancellationToken">Cancels the operation, which fails the test.</param>
    Task RememberAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Waits until the servers have finished their background work, if the option <see cref="TestOptions.WaitUntilQuiet"/> is set.
    /// The default implementation returns immediately.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    Task WaitUntilQuietAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Prepares an instance that the test has added for its removal. The library then stops and removes it, before
    /// <see cref="UndoAsync"/>. From now on, an exit with code 0 is no crash. Default: nothing.
    /// </summary>
    /// <param name="instance">The instance.</param>
    /// <param name="cancellationToken">Cancels the cleanup.</param>
    Task PrepareInstanceRemovalAsync(Instance instance, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Undoes what the test did through the kit's handles and has not undone itself.</summary>
    /// <param name="cancellationToken">Cancels the cleanup.</param>
    /// <returns>What was undone, for the output of the test; empty when there was nothing.</returns>
    Task<IReadOnlyList<string>> UndoAsync(CancellationToken cancellationToken);

    /// <summary>Waits until the topology has recovered from what was done to its instances.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    Task WaitUntilRecoveredAsync(CancellationToken cancellationToken);
}
