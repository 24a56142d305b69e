using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// Passes each call on to a fake, and reports its commands: the methods without a result, and those that add to a list of the fake.
/// </summary>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives a class for each interface.")]
internal class FakeProxy : DispatchProxy
{
    private const BindingFlags AllMembers = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    private Type _service = null!;
    private object _target = null!;
    private ApplicationFakes _fakes = null!;

    public static object Create(Type service, object target, ApplicationFakes fakes)
    {
        var proxy = (FakeProxy)Create(service, typeof(FakeProxy));
        (proxy._service, proxy._target, proxy._fakes) = (service, target, fakes);
        return proxy;
    }

    public static bool HasCommands(Type service) => ListMethods(service).Any(IsCommand);

    /// <summary>Returns why an interface can have no proxy, which passes all arguments as objects; null when it can.</summary>
    public static string? FindObstacle(Type service) =>
        ListMethods(service).FirstOrDefault(CannotBePassedOn) is { } method ? $"a proxy cannot pass on {method.Name}" : null;

    public override string? ToString() => _target.ToString();

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        var method = targetMethod!;
        int? count = null;
        _fakes.Watch(_service, () => count = NoteCall(method, args!));
        var result = method.Invoke(_target, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
        if (count is not null)
        {
            NoteIfListed();
            if (result is Task { IsCompleted: false } task)
            {
                const TaskContinuationOptions AtOnce = TaskContinuationOptions.ExecuteSynchronously;
                _ = task.ContinueWith(_ => NoteIfListed(), CancellationToken.None, AtOnce, TaskScheduler.Default);
            }
        }

        return result;

        void NoteIfListed() => _fakes.Watch(_service, () =>
        {
            if (_fakes.Log is null && CountListedItems() > count)
            {
                _fakes.KeptMethods[method] = true;
            }
        });
    }

    private static IEnumerable<MethodInfo> ListMethods(Type service) =>
        service.GetInterfaces().Append(service).SelectMany(type => type.GetMethods(AllMembers));

    private static bool IsCommand(MethodInfo method) =>
        (method.ReturnType == typeof(void) || method.ReturnType == typeof(Task) || method.ReturnType == typeof(ValueTask))
        && !method.IsSpecialName && method.DeclaringType != typeof(IDisposable) && method.DeclaringType != typeof(IAsyncDisposable)
        && !method.GetParameters().Any(parameter => parameter.IsOut);

    private static bool CannotBePassedOn(MethodInfo method)
    {
        var parameters = method.GetParameters().Append(method.ReturnParameter).ToList();
        var types = parameters.Select(parameter => parameter.ParameterType).Select(type => type.IsByRef ? type.GetElementType()! : type);
        return method is { IsStatic: true, IsAbstract: true } or { IsStatic: false, IsPublic: false } or { ReturnType.IsByRef: true }
            || parameters.Exists(parameter => parameter.GetRequiredCustomModifiers().Length > 0)
            || types.Any(type => type.IsByRefLike || type.IsPointer || type.IsFunctionPointer)
            || method.GetGenericArguments().Any(type => type.GenericParameterAttributes.HasFlag(GenericParameterAttributes.AllowByRefLike));
    }

    /// <returns>The number of items in the lists of the fake, if the call may turn out to be a command; otherwise null.</returns>
    private int? NoteCall(MethodInfo method, object?[] arguments)
    {
        // A fake clock or user answers every request, and remembers nothing.
        if (IsCommand(method) || arguments.Length > 0)
        {
            _fakes.NoteUse(_service, _target);
        }

        var log = _fakes.Log;
        if (IsCommand(method) || _fakes.KeptMethods.ContainsKey(method))
        {
            log?.Add(_service, method, new FakeArguments(_fakes.Code, method, arguments));
            return null;
        }

        // Only the tests' own calls teach, so that all runs of a sweep compare the same methods.
        return log is not null || method.IsSpecialName ? null : CountListedItems();
    }

    /// <summary>A dictionary may be the cache of a query, and a mock lists every call, so neither is evidence.</summary>
    private int CountListedItems()
    {
        var count = 0;
        for (var type = _target.GetType(); type is not null && _fakes.Code.Contains(type.Assembly); type = type.BaseType)
        {
            count += type.GetFields(AllMembers | BindingFlags.DeclaredOnly).Select(field => field.GetValue(_target)).OfType<ICollection>()
                .Where(items => items is not IDictionary).Sum(items => items.Count);
        }

        return count;
    }
}
