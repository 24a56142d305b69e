using System.ComponentModel;

namespace Armadillo.Testing;

/// <summary>Skips the running test when it is thrown, in every test framework.</summary>
/// <remarks>
/// A kit that must throw its own type of exception, because tests catch it, can skip the test too: it gives that exception this one as its
/// inner exception, and the same message.
/// </remarks>
/// <param name="reason">Why the test is skipped.</param>
public sealed class TestSkippedException(string reason) : Exception(reason)
{
    /// <summary>For adapters: returns whether an exception skips the test. Its message is the reason.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static bool Skips(Exception? exception) =>
        exception is TestSkippedException || (exception?.InnerException is TestSkippedException skip && skip.Message == exception.Message);

    /// <summary>For adapters: returns the same for an exception of which a framework has kept only texts.</summary>
    /// <param name="typeNames">The full names of the types of the exception and its inner exceptions.</param>
    /// <param name="messages">Their messages.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static bool Skips(IReadOnlyList<string?> typeNames, IReadOnlyList<string> messages)
    {
        var name = typeof(TestSkippedException).FullName;
        return (typeNames is [var outer, ..] && outer == name)
            || (typeNames is [_, var inner] && inner == name && messages is [var message, var reason] && message == reason);
    }
}
