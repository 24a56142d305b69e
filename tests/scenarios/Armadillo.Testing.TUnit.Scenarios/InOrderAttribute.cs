using TUnit.Core.Interfaces;

namespace Armadillo.Testing.TUnit.Scenarios;

/// <summary>Runs the tests of a class one after another by name, as the other frameworks do; classes run in parallel.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class InOrderAttribute : Attribute, ITestRegisteredEventReceiver
{
    public int Order => 0;

    public ValueTask OnTestRegistered(TestRegisteredContext context)
    {
        var details = context.TestDetails;
        var constraint = new NotInParallelConstraint([details.ClassType.FullName!]) { Order = details.MethodName[0] };
        context.TestContext.Parallelism.AddConstraint(constraint);
        return ValueTask.CompletedTask;
    }
}
