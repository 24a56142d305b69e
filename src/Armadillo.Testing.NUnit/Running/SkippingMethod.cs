using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Armadillo.Testing.NUnit.Running;

/// <summary>A set-up method whose <see cref="TestSkippedException"/> skips its tests, as NUnit's own exception does.</summary>
internal sealed class SkippingMethod(IMethodInfo inner) : MethodWrapper(inner.TypeInfo.Type, inner.MethodInfo), IMethodInfo
{
    /// <summary>Replaces the methods in one of NUnit's arrays, which suites of one class may share.</summary>
    public static void Wrap(IMethodInfo[] methods)
    {
        for (var index = 0; index < methods.Length; index++)
        {
            if (methods[index] is not SkippingMethod)
            {
                methods[index] = new SkippingMethod(methods[index]);
            }
        }
    }

    object? IMethodInfo.Invoke(object? fixture, params object?[]? args)
    {
        try
        {
            return inner.Invoke(fixture, args) switch
            {
                Task task => TranslateAsync(task),
                ValueTask task => TranslateAsync(task.AsTask()),
                var result => result,
            };
        }
        catch (NUnitException e) when (TestSkippedException.Skips(e.InnerException))
        {
            throw new IgnoreException(e.InnerException!.Message);
        }
    }

    private static async Task TranslateAsync(Task setUp)
    {
        try
        {
            await setUp.ConfigureAwait(false);
        }
        catch (Exception e) when (TestSkippedException.Skips(e))
        {
            throw new IgnoreException(e.Message);
        }
    }
}
