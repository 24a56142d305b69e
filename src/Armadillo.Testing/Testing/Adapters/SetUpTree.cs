using System.ComponentModel;
using Armadillo.Testing.Runs;

namespace Armadillo.Testing.Adapters;

/// <summary>The scopes of a run by their IDs, for frameworks that announce collections, classes and methods with messages.</summary>
/// <param name="run">The run.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SetUpTree(AssemblyRun run)
{
    private readonly Dictionary<string, Node> _nodes = [];

    /// <summary>Whether any scope has a set-up or a teardown, or a pool must know when its classes begin and end.</summary>
    public bool HasCode => run.HasPools || _nodes.Values.Any(node => node.Description.HasCode || HasPooledApplication(node.Description));

    /// <summary>Whether the tests of one class may run in parallel, and so wait for a worker. Default: false.</summary>
    public bool RunsMethodsInParallel { get; init; }

    /// <summary>Adds a scope, before the run and after its parent.</summary>
    public void Add(string id, string? parentId, SetUpDescription description)
    {
        var parent = Find(parentId);
        _nodes[id] = new Node(new SetUpScope(run, parent, description), parent, description);
    }

    /// <summary>Returns a scope; <see langword="null"/> for an unknown ID.</summary>
    public SetUpScope? Find(string? id) => FindNode(id)?.Scope;

    /// <summary>Reports that the framework is about to create the fixtures of a scope, on the calling thread.</summary>
    public void Begin(string id)
    {
        if (FindNode(id) is not { } node)
        {
            return;
        }

        // Such a context has a fixed number of threads. If set-ups blocked them all, the class that has the servers could not go on.
        if (SynchronizationContext.Current?.GetType().Name == "MaxConcurrencySyncContext")
        {
            node.Scope.Access = SetUpAccess.None;
        }
        else if (RunsMethodsInParallel)
        {
            node.Scope.Access = SetUpAccess.SetUpOnly;
        }

        node.Parent?.EndSetUp();
        if (node.Description.HasCode)
        {
            node.Scope.BeginCode();
        }
    }

    /// <summary>Reports that a test method of a class begins.</summary>
    public void BeginMethod(string? classId)
    {
        if (RunsMethodsInParallel)
        {
            Find(classId)?.EndSetUp();
        }
    }

    /// <summary>Reports that a test method of a class has ended.</summary>
    public void EndMethod(string? classId) => Find(classId)?.EndChild();

    /// <summary>Reports that the framework has disposed the fixtures of a scope.</summary>
    public void End(string? id)
    {
        if (FindNode(id) is { } node)
        {
            node.Scope.End();
            node.Parent?.EndChild();
        }
    }

    private static bool HasPooledApplication(SetUpDescription description) =>
        description.FixtureTypes.Any(TestClasses.HasApplication)
        || TestClasses.GetConstructorParameters(description.Type).Any(parameter => ReusedApplications.Includes(parameter.ParameterType));

    private Node? FindNode(string? id) => id is null ? null : _nodes.GetValueOrDefault(id);

    private sealed record Node(SetUpScope Scope, SetUpScope? Parent, SetUpDescription Description);
}
