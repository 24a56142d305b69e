using System.Reflection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.AspNetCore.Configuration;

/// <summary>
/// Calls the public <c>CreateHostBuilder</c> of an application with the fixture's values as arguments. <c>WebApplicationFactory</c> passes
/// no arguments, and adds its sources only after the application's callbacks have read the configuration.
/// </summary>
internal static class HostBuilderMethod
{
    public const string Remedy = "To pass none, override CreateHostBuilder in the fixture, and return "
        + "Program.CreateHostBuilder([]).UseEnvironment(\"Development\").";

    /// <returns>Null if the application has no such method, or refuses the arguments.</returns>
    public static IHostBuilder? TryCall(Assembly application, Dictionary<string, string> values)
    {
        const BindingFlags PublicStatic = BindingFlags.Public | BindingFlags.Static | BindingFlags.DeclaredOnly;
        var method = application.EntryPoint?.DeclaringType?.GetMethod("CreateHostBuilder", PublicStatic, [typeof(string[])]);
        if (method is null || !method.ReturnType.IsAssignableTo(typeof(IHostBuilder)))
        {
            return null;
        }

        string[] arguments = [.. values.Select(setting => Write(setting.Key, setting.Value))];
        try
        {
            var builder = (IHostBuilder?)method.Invoke(null, [arguments]);
            builder?.Properties[typeof(Call)] = new Call([.. values.Keys], arguments);
            return builder?.UseEnvironment(Environments.Development);
        }
        catch (TargetInvocationException)
        {
            // The method may parse its arguments itself. The call without arguments reports any other error.
            return null;
        }
    }

    /// <summary>Puts the values of later <c>UseSetting</c> calls into the arguments, which a builder reads only in <c>Build</c>.</summary>
    public static void UpdateArguments(IHostBuilder builder, Func<string, string?> getValue)
    {
        if (builder.Properties.TryGetValue(typeof(Call), out var property) && property is Call call)
        {
            Array.ConvertAll(call.Keys, key => Write(key, getValue(key))).CopyTo(call.Arguments, index: 0);
        }
    }

    private static string Write(string key, string? value) => $"--{key}={value}";

    private sealed record Call(string[] Keys, string[] Arguments);
}
