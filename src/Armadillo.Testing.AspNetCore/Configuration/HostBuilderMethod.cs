using System.Reflection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.AspNetCore.Configuration;

/// <summary>
/// Calls the public <c>CreateHostBuilder</c> of an application with the fixture's values as arguments. <c>WebApplicationFactory</c> passes
/// no arguments, and adds its sources only after the application's callbacks have read the configuration.
/// </summary>
internal static class HostBuilderMethod
{
    /// <returns>Null if the application has no such method, or refuses the arguments.</returns>
    public static IHostBuilder? TryCall(Assembly application, FixtureSettings settings)
    {
        const BindingFlags PublicStatic = BindingFlags.Public | BindingFlags.Static | BindingFlags.DeclaredOnly;
        var method = application.EntryPoint?.DeclaringType?.GetMethod("CreateHostBuilder", PublicStatic, [typeof(string[])]);
        if (method is null || !method.ReturnType.IsAssignableTo(typeof(IHostBuilder)))
        {
            return null;
        }

        string[] arguments = [.. settings.Resolve().Select(setting => $"--{setting.Key}={setting.Value}")];
        try
        {
            return ((IHostBuilder?)method.Invoke(null, [arguments]))?.UseEnvironment(Environments.Development);
        }
        catch (TargetInvocationException)
        {
            // The method may parse its arguments itself. The call without arguments reports any other error.
            return null;
        }
    }
}
