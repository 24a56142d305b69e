using System.Reflection;

namespace Armadillo.Testing.Hosts;

/// <summary>Knows <c>WebApplicationFactory</c> by name only, so that tests without a web application do not need ASP.NET Core.</summary>
internal static class WebApplicationFactories
{
    private const string TypeName = "Microsoft.AspNetCore.Mvc.Testing.WebApplicationFactory`1";

    public static bool IsFactory(object value) => FindFactoryType(value.GetType()) is not null;

    /// <summary>Starts the application of a factory unless it is running, and blocks until it has started.</summary>
    /// <returns>The services of the application.</returns>
    public static IServiceProvider Start(object factory) => (IServiceProvider)FindFactoryType(factory.GetType())!.GetProperty("Services")!
        .GetValue(factory, BindingFlags.DoNotWrapExceptions, binder: null, index: null, culture: null)!;

    private static Type? FindFactoryType(Type type)
    {
        for (var current = type; current is not null; current = current.BaseType)
        {
            if (current.IsGenericType && current.GetGenericTypeDefinition().FullName == TypeName)
            {
                return current;
            }
        }

        return null;
    }
}
