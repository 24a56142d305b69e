namespace Armadillo.Testing.Callbacks;

/// <summary>The test and the owner that the calling code works for. They flow with its execution context.</summary>
/// <remarks>
/// Three layers read the context, so it knows none of their types. Use <c>TestScope.Find</c>, <c>ResourceOwner.Current</c> and
/// <c>LocalFailurePoints.Current</c>.
/// </remarks>
internal sealed record CallerContext
{
    private static readonly AsyncLocal<CallerContext?> _current = new();
    private static readonly CallerContext _none = new();

    public static CallerContext Current
    {
        get => _current.Value ?? _none;
        set => _current.Value = value;
    }

    /// <summary>The test that the code comes from, which may have ended, or the last one that has followed it; null for none.</summary>
    public AmbientTest? Test { get => field?.FindLatest(); init; }

    /// <summary>Whether the code is the test's own, and gets its leases. Other code with a test only sees its failure points.</summary>
    public bool IsTestCode { get; init; }

    /// <summary>The <c>ResourceOwner</c> that the code has entered last; null for none.</summary>
    public object? Owner { get; init; }
}

/// <summary>One test, as the code that it calls finds it.</summary>
/// <param name="scope">Its <c>TestScope</c>.</param>
/// <param name="owner">Its <c>ResourceOwner</c>.</param>
/// <param name="failurePoints">Its <c>LocalFailurePoints</c>.</param>
internal sealed class AmbientTest(object scope, object owner, object failurePoints)
{
    private volatile AmbientTest? _successor;

    public object Scope => scope;

    public object Owner => owner;

    public object FailurePoints => failurePoints;

    /// <summary>Takes the place of a test that has ended, for all code that has entered that test.</summary>
    public void Follow(AmbientTest previous) => previous._successor = this;

    public AmbientTest FindLatest()
    {
        var test = this;
        while (test._successor is { } successor)
        {
            test = successor;
        }

        return test;
    }
}
