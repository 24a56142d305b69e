using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>Creates data or settings in a topology that is ready. A failure fails the start.</summary>
/// <param name="Name">The name of the step in messages.</param>
/// <param name="RunAsync">The code of the step, which receives the instances in the order of the spec.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SeedStep(string Name, Func<IReadOnlyList<IInstanceInfo>, CancellationToken, Task> RunAsync);
