using System.Reflection;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.CallSites;

/// <summary>A method on a stack, and how far it has run.</summary>
/// <param name="Method">The method.</param>
/// <param name="Offset">The offset in its IL; negative when it is not known.</param>
internal readonly record struct CallFrame(StackMethod Method, int Offset)
{
    /// <summary>Whether it has called an async method of the application that has since resumed, and may be at other work.</summary>
    public bool IsBeforeResumption { get; init; }
}

/// <summary>What a method on a stack is to the search for the application's line. Names tell it, because nothing is referenced.</summary>
internal sealed class StackMethod
{
    /// <summary>Libraries that call back into the code that has called them, and so start no handler.</summary>
    private static readonly string[] _wrappers =
        ["System.", "Castle.", "Dapper.", "Polly.", "Microsoft.AspNetCore.Identity.", "Microsoft.Extensions.Caching."];

    private static readonly string[] _observers =
        ["Armadillo.Testing.CallSites", "Armadillo.Testing.Recordings", "Armadillo.Testing.Sweeps"];

    private static readonly string[] _contextChanges = ["OnValue", "Restore"];
    private static readonly string[] _pipelines = ["Microsoft.AspNetCore.", "MediatR."];
    private static readonly string[] _nextSteps = ["RequestDelegate", "EndpointFilterDelegate", "ActionExecutionDelegate"];
    private static readonly string[] _handlerMethods = ["Handle", "HandleAsync", "Consume", "ConsumeAsync", "Execute", "ExecuteAsync"];
    private static readonly string[] _testAttributes = ["FactAttribute", "TheoryAttribute", "TestAttribute", "TestMethodAttribute"];

    /// <summary>The type and the method in the source, which contain the lambda or the state machine.</summary>
    private readonly Type? _sourceType;

    private readonly string _sourceName = "";

    public StackMethod(MethodBase method, Type type, AssemblyOwner owner)
    {
        (Definition, Owner) = (method, owner);
        IsStateMachine = method.Name == nameof(IAsyncStateMachine.MoveNext) && type.IsAssignableTo(typeof(IAsyncStateMachine));
        IsRuntimeAsync = method.MethodImplementationFlags.HasFlag(MethodImplAttributes.Async);
        IsScheduling = type.Assembly == typeof(Task).Assembly && IsSchedulingCode(method, type);
        IsContextChange = IsScheduling && StartsWithAny(method.Name.Split('.')[^1], _contextChanges);
        IsHookBoundary = (type.DeclaringType ?? type) == typeof(HookBoundary);
        IsObserver = owner == AssemblyOwner.Testing && StartsWithAny($"{type.Namespace}", _observers);

        var name = IsStateMachine ? type.Name : method.Name;
        IsLambda = name.Contains(">b__", StringComparison.Ordinal);
        _sourceName = name.TrimStart('<').Split('>')[0];
        _sourceType = type;
        while (_sourceType.Name.StartsWith('<') && _sourceType.DeclaringType is { } outer)
        {
            _sourceType = outer;
        }

        IsDisposal = _sourceName.Contains(nameof(IDisposable.Dispose), StringComparison.Ordinal);
        IsPipeline = _sourceType.Name.EndsWith("Middleware", StringComparison.Ordinal);
        if (owner == AssemblyOwner.Application)
        {
            IsPipeline |= ListInputs(method, type).Any(input => _nextSteps.Contains(input.Name));
            IsHandler = !IsLambda && _handlerMethods.Contains(_sourceName) && _sourceType.GetInterfaces().Any(IsHandlerInterface);
            IsController = !IsLambda && ListBaseTypes(_sourceType).Any(parent => parent.Name is "ControllerBase" or "PageModel");
            IsTest = _sourceType.GetMethods().Any(IsTestMethod);
        }
        else
        {
            var space = $"{type.Namespace}.";
            IsWrapper = StartsWithAny(space, _wrappers) || space.Contains(".EntityFrameworkCore.", StringComparison.Ordinal);
            IsPipeline |= !IsWrapper && StartsWithAny(space, _pipelines);
        }
    }

    private StackMethod() => IsWrapper = true;

    /// <summary>Stands for all methods that were compiled at run time.</summary>
    public static StackMethod Dynamic { get; } = new();

    /// <summary>Null for <see cref="Dynamic"/>.</summary>
    public MethodBase? Definition { get; }

    public AssemblyOwner Owner { get; }

    /// <summary>Whether it is the body of an async method.</summary>
    public bool IsAsync => IsStateMachine || IsRuntimeAsync;

    /// <summary>Whether the compiler has made it from an async method.</summary>
    public bool IsStateMachine { get; }

    /// <summary>Whether the runtime suspends and resumes it, as it does for most async methods of the framework.</summary>
    public bool IsRuntimeAsync { get; }

    /// <summary>Whether it only restores an execution context, or reports that.</summary>
    public bool IsContextChange { get; }

    /// <summary>Whether it runs continuations or callbacks. The frames beyond it have completed something, and are no callers.</summary>
    public bool IsScheduling { get; }

    /// <summary>Whether it belongs to a sweep or a recording, whose own reads are not the work of the test that awaits it.</summary>
    public bool IsObserver { get; }

    /// <summary>Whether it only passes a call on to a listener.</summary>
    public bool IsHookBoundary { get; }

    public bool IsLambda { get; }

    public bool IsDisposal { get; }

    /// <summary>Whether it passes a request on. What the steps after it send is not the work of the steps before.</summary>
    public bool IsPipeline { get; }

    /// <summary>Whether it belongs to a library that may stand between a handler and its repository.</summary>
    public bool IsWrapper { get; }

    /// <summary>Whether it implements an interface for handlers of commands or messages.</summary>
    public bool IsHandler { get; }

    public bool IsController { get; }

    /// <summary>Whether it belongs to a test class.</summary>
    public bool IsTest { get; }

    public bool IsLambdaIn(StackMethod other) => IsLambda && _sourceType == other._sourceType && _sourceName == other._sourceName;

    /// <summary>Of the runtime's code for tasks, only that which starts or enumerates runs on behalf of its caller.</summary>
    private static bool IsSchedulingCode(MethodBase method, Type type)
    {
        if (method.Name is nameof(IAsyncEnumerator<>.MoveNextAsync) or nameof(IAsyncDisposable.DisposeAsync) or nameof(Task.WhenAll))
        {
            return false;
        }

        if (type.Namespace == typeof(IAsyncStateMachine).Namespace)
        {
            var isBuilder = !type.IsNested && type.Name.Contains("MethodBuilder", StringComparison.Ordinal);
            return !isBuilder || method.Name is not ("Start" or "MoveNext");
        }

        return type.Namespace?.StartsWith("System.Threading", StringComparison.Ordinal) == true;
    }

    private static bool StartsWithAny(string text, string[] prefixes) =>
        prefixes.Any(prefix => text.StartsWith(prefix, StringComparison.Ordinal));

    private static bool IsHandlerInterface(Type type) =>
        type.Name.Split('`')[0] is var name && (name.EndsWith("Handler", StringComparison.Ordinal) || name == "IConsumer");

    private static bool IsTestMethod(MethodInfo method) => method.CustomAttributes
        .SelectMany(attribute => ListBaseTypes(attribute.AttributeType))
        .Any(type => _testAttributes.Contains(type.Name));

    private static IEnumerable<Type> ListBaseTypes(Type type)
    {
        for (var current = type; current is not null; current = current.BaseType)
        {
            yield return current;
        }
    }

    /// <summary>The parameters of an async method are the public fields of its state machine.</summary>
    private IEnumerable<Type> ListInputs(MethodBase method, Type type) =>
        IsStateMachine ? type.GetFields().Select(field => field.FieldType) : method.GetParameters().Select(input => input.ParameterType);
}
