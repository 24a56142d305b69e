using Armadillo.Testing.Adapters;
using Xunit;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.Testing.Xunit.Framework;

/// <summary>
/// Reports the phases of collections and classes to their scopes. Only its messages show when xUnit creates and disposes their fixtures,
/// so they are received synchronously, and queued for the runner afterwards.
/// </summary>
internal sealed class SetUpSink(SetUpTree scopes, IMessageBus runner) : IMessageSink
{
    private const string SynchronousReporting = "xunit.execution.SynchronousMessageReporting";

    /// <summary>Returns the sink for a run, and changes the options if it must know when classes begin and end.</summary>
    public static IMessageSink Wrap(
        IMessageSink runner, AssemblyRun run, IEnumerable<ITestCase> testCases, ITestFrameworkExecutionOptions options)
    {
        var scopes = new SetUpTree(run);
        foreach (var collection in testCases.Select(test => test.TestMethod).GroupBy(method => GetId(method.TestClass.TestCollection)))
        {
            AddCollection(scopes, collection.Key, [.. collection.GroupBy(method => GetId(method.TestClass))]);
        }

        if (!scopes.HasCode)
        {
            return runner;
        }

        IMessageBus bus = options.SynchronousMessageReportingOrDefault()
            ? new SynchronousMessageBus(runner)
            : new MessageBus(runner, options.StopOnTestFailOrDefault());
        options.SetValue<bool?>(SynchronousReporting, true);
        return new SetUpSink(scopes, bus);
    }

    public bool OnMessage(IMessageSinkMessage message)
    {
        var goesOn = runner.QueueMessage(message);
        switch (message)
        {
            case ITestCollectionStarting starting when goesOn:
                Begin(GetId(starting.TestCollection));
                break;
            case ITestClassStarting starting when goesOn:
                Begin(GetId(starting.TestClass));
                break;
            case ITestMethodFinished finished:
                scopes.EndMethod(GetId(finished.TestClass));
                break;
            case ITestClassFinished finished:
                scopes.End(GetId(finished.TestClass));
                break;
            case ITestCollectionFinished finished:
                scopes.End(GetId(finished.TestCollection));
                break;
            case ITestAssemblyFinished:
                runner.Dispose();
                break;
        }

        return goesOn;
    }

    private static string GetId(ITestCollection collection) => collection.UniqueID.ToString();

    private static string GetId(ITestClass testClass) => $"{testClass.TestCollection.UniqueID} {testClass.Class.Name}";

    private static void AddCollection(SetUpTree scopes, string id, List<IGrouping<string, ITestMethod>> classes)
    {
        var collection = classes[0].First().TestClass.TestCollection;
        var definition = collection.CollectionDefinition?.ToRuntimeType();
        scopes.Add(id, parentId: null, new SetUpDescription(collection.DisplayName, definition ?? typeof(object))
        {
            FixtureTypes = [.. FindFixtureTypes(definition, typeof(ICollectionFixture<>))],
            ChildCount = classes.Count,
        });
        foreach (var methods in classes)
        {
            var type = methods.First().TestClass.Class.ToRuntimeType() ?? typeof(object);
            scopes.Add(methods.Key, id, new SetUpDescription(type.Name, type)
            {
                IsClass = true,
                FixtureTypes = [.. new[] { type, definition }.SelectMany(owner => FindFixtureTypes(owner, typeof(IClassFixture<>)))],
                ChildCount = methods.DistinctBy(method => method.Method.Name).Count(),
            });
        }
    }

    private static IEnumerable<Type> FindFixtureTypes(Type? owner, Type declaration) => (owner?.GetInterfaces() ?? [])
        .Where(type => type.IsGenericType && type.GetGenericTypeDefinition() == declaration)
        .Select(type => type.GenericTypeArguments[0]);

    /// <summary>xUnit sends the message from the method that goes on to run the whole collection or class.</summary>
    private void Begin(string id)
    {
        var scope = scopes.Find(id);
        SetUpScope.Follow(() => scope);
        scopes.Begin(id);
    }
}
