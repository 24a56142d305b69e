using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>Recognizes the exceptions of failed assertions. They have no common base, and this package knows no framework.</summary>
internal static class FailedAssertions
{
    /// <summary>FluentAssertions and its forks throw the exception of the test framework, or else the last ones here.</summary>
    private static readonly string[] _typeNames =
    [
        "NUnit.Framework.AssertionException",
        "NUnit.Framework.MultipleAssertException",
        "Microsoft.VisualStudio.TestTools.UnitTesting.AssertFailedException",
        "TUnit.Assertions.Exceptions.BaseAssertionException",
        "Shouldly.ShouldAssertException",
        "Microsoft.VisualStudio.TestPlatform.TestHost.DebugAssertException",
        "FluentAssertions.Execution.AssertionFailedException",
        "AwesomeAssertions.Execution.AssertionFailedException",
    ];

    /// <summary>Returns whether an exception, or one of its causes, is that of an assertion.</summary>
    public static bool IsIn(Exception? exception) => exception switch
    {
        null => false,
        RequestAssertionException => true,
        AggregateException aggregate => aggregate.InnerExceptions.Any(IsIn),
        _ => IsAssertion(exception.GetType()) || IsIn(exception.InnerException),
    };

    /// <summary>xUnit asks assertion libraries for an interface of this name, in any namespace.</summary>
    private static bool IsAssertion(Type? type) =>
        type is not null && (_typeNames.Contains(type.FullName) || type.GetInterface("IAssertionException") is not null
            || IsAssertion(type.BaseType));
}
