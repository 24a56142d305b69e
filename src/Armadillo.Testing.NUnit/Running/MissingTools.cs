using Armadillo.Testing.Adapters;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Armadillo.Testing.NUnit.Running;

/// <summary>Keeps NUnit from running the one-time set-ups of tests that lack a tool, because those may start the servers.</summary>
internal static class MissingTools
{
    /// <summary>Marks a suite as ignored if each of its tests lacks a tool.</summary>
    public static void Ignore(ITest test)
    {
        if (test is TestSuite { RunState: RunState.Runnable } suite && FindSkipReason(suite) is { } reason)
        {
            suite.RunState = RunState.Ignored;
            suite.Properties.Set(PropertyNames.SkipReason, reason);
        }
    }

    /// <summary>Returns the reason of the first test if each test below lacks a tool, and otherwise null.</summary>
    public static string? FindSkipReason(ITest test)
    {
        if (!test.IsSuite)
        {
            return TestClass.FindTestFixture(test) is { } fixture
                ? AssemblyRun.FindMissingTool(fixture.TypeInfo.Type, test.Method?.MethodInfo)
                : null;
        }

        var reasons = test.Tests.Select(FindSkipReason).TakeWhile(reason => reason is not null).ToList();
        return reasons.Count == test.Tests.Count ? reasons.FirstOrDefault() : null;
    }
}
