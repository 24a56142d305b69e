namespace Armadillo.Testing.Conformance;

/// <summary>One kind of change that a test can make on a server, for <see cref="ResetConformance{TServer}"/>.</summary>
/// <typeparam name="TServer">The kit's type for a running server.</typeparam>
/// <param name="Name">What it does, for messages, for example <c>revoke a privilege</c>.</param>
/// <param name="ApplyAsync">Makes the change, with names and values from the seeded generator. It must succeed on the baseline.</param>
public sealed record StateChange<TServer>(string Name, Func<TServer, Random, CancellationToken, Task> ApplyAsync)
{
    /// <summary>Whether the kit promises to undo it on the fast path. Default: no promise.</summary>
    public bool IsFast { get; init; }

    /// <summary>Whether the dump may be unchanged afterwards, as after a transaction that was rolled back. Default: no.</summary>
    public bool MayLeaveNoTrace { get; init; }
}
