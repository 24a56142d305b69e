using System.Reflection;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Fixtures;

/// <summary>Creates the application for the baseline of a fixture.</summary>
/// <param name="Code">The user's delegate, which decides whether fixtures are equal.</param>
/// <param name="CreateAsync">Calls it. The result is null when the code has started and disposed the application itself.</param>
internal sealed record ApplicationSource(Delegate Code, Func<BaselineServers, CancellationToken, Task<object?>> CreateAsync)
{
    /// <summary>Equal for fixtures with the same application: its method, or the delegate if that depends on an object.</summary>
    public object Identity => CapturesNothing(Code) ? Code.Method : Code;

    /// <summary>Returns the form that the fixture has set; null for none.</summary>
    /// <exception cref="InvalidOperationException">It has set both.</exception>
    public static ApplicationSource? Choose(
        Func<BaselineServers, IDisposable>? create, Func<BaselineServers, CancellationToken, Task<IAsyncDisposable?>>? createAsync)
    {
        if (create is not null && createAsync is not null)
        {
            throw new InvalidOperationException("The fixture sets both BaselineApplication and BaselineApplicationAsync. Remove one.");
        }

        if (createAsync is not null)
        {
            return new ApplicationSource(createAsync, async (servers, token) => await createAsync(servers, token).ConfigureAwait(false));
        }

        return create is null ? null : new ApplicationSource(create, (servers, _) => UnwrapAsync(create(servers)));
    }

    private static bool CapturesNothing(Delegate code)
    {
        if (!code.HasSingleTarget)
        {
            return false;
        }

        if (code.Target?.GetType() is not { } type)
        {
            return true;
        }

        // The compiler makes a lambda without captures a method of an object without fields.
        var fields = type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
        return fields.Length == 0 && type.IsDefined(typeof(CompilerGeneratedAttribute));
    }

    /// <summary>A task is disposable, so the synchronous form accepts one, with a result of any type.</summary>
    private static async Task<object?> UnwrapAsync(IDisposable? result)
    {
        if (result is not Task task)
        {
            return result ?? throw new InvalidOperationException("It returned null instead of a WebApplicationFactory or an IHost.");
        }

        await task.ConfigureAwait(false);
        return task.GetType().GetProperty(nameof(Task<>.Result))?.GetValue(task) as IDisposable;
    }
}
