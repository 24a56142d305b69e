using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.AspNetCore.Configuration;

/// <summary>
/// Calls the public <c>CreateHostBuilder</c> of an application with the fixture's values as arguments. <c>WebApplicationFactory</c> passes
/// no arguments, and adds its sources only after the application's callbacks have read the configuration.
/// </summary>
internal static class HostBuilderMethod
{
    /// <summary>The command-line provider of the configuration throws when it loads a short switch that has no mapping.</summary>
    private const string Probe = "-armadillo=probe";

    /// <param name="application">The assembly of the application.</param>
    /// <param name="values">The values of the fixture.</param>
    /// <param name="isOnlyIfNeeded">Whether the method gets no arguments unless it loads them as configuration early.</param>
    /// <returns>Null if the application has no such method, or if the method does not need the arguments or refuses them.</returns>
    public static IHostBuilder? TryCall(Assembly application, Dictionary<string, string> values, bool isOnlyIfNeeded)
    {
        const BindingFlags PublicStatic = BindingFlags.Public | BindingFlags.Static | BindingFlags.DeclaredOnly;
        var method = application.EntryPoint?.DeclaringType?.GetMethod("CreateHostBuilder", PublicStatic, [typeof(string[])]);
        if (method is null || !method.ReturnType.IsAssignableTo(typeof(IHostBuilder)))
        {
            return null;
        }

        if (isOnlyIfNeeded && !LoadsArgumentsEarly(method, values))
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

    /// <summary>Returns the messages of an error without the values of the arguments; null if they quote no argument.</summary>
    public static string? DescribeMisreadArgument(Exception error, IEnumerable<string> keys)
    {
        var messages = new List<string>();
        for (var cause = error; cause is not null; cause = cause.InnerException)
        {
            messages.Add($"{cause.GetType().Name}: {cause.Message}");
        }

        var text = string.Join('\n', messages);
        var hidden = keys.Aggregate(text, (rest, key) => Regex.Replace(rest, $"(?i)(?<=-{Regex.Escape(key)}=)[^'\n]*", "…"));
        return hidden == text
            ? null
            : $"{hidden}\nCreateHostBuilder has got the fixture's values as arguments, and the application takes them for its own. "
                + "To pass none, override CreateHostBuilder in the fixture, and return Program.CreateHostBuilder([]).";
    }

    /// <summary>
    /// Runs the method and its configuration callbacks on a builder that never becomes a host. An application that loads its arguments
    /// there gets an exception before it can use a value.
    /// </summary>
    private static bool LoadsArgumentsEarly(MethodInfo method, Dictionary<string, string> values)
    {
        string[] arguments = [Probe];
        try
        {
            var builder = (IHostBuilder?)method.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [arguments], null);

            // The builder itself loads the arguments first, for the settings of the host.
            arguments[0] = "";
            builder?.UseEnvironment(Environments.Development).UseContentRoot(AppContext.BaseDirectory)
                .ConfigureHostConfiguration(sources => sources
                    .AddInMemoryCollection([.. values!, new("hostBuilder:reloadConfigOnChange", "false")])
                    .Add(new LastSource(onLoad: () => arguments[0] = Probe)))
                .ConfigureAppConfiguration(static (_, _) => throw new OperationCanceledException())
                .Build().Dispose();
            return false;
        }
        catch (Exception e)
        {
            return e.GetBaseException() is FormatException { Source: "Microsoft.Extensions.Configuration.CommandLine" };
        }
    }

    private static string Write(string key, string? value) => $"--{key}={value}";

    private sealed record Call(string[] Keys, string[] Arguments);

    private sealed class LastSource(Action onLoad) : ConfigurationProvider, IConfigurationSource
    {
        public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

        public override void Load() => onLoad();
    }
}
