using System.Text.Json;
using Microsoft.Extensions.Configuration;

namespace Armadillo.Testing.Applications;

/// <summary>The environment of a .NET application, and the settings files that it reads in it.</summary>
internal sealed class ApplicationSettings
{
    private const string Default = "Development";

    /// <summary>In the order of their priority in ASP.NET Core. Workers read only the first.</summary>
    private static readonly string[] _environmentVariables = ["DOTNET_ENVIRONMENT", "ASPNETCORE_ENVIRONMENT"];

    private readonly string _directory;

    /// <param name="project">The application.</param>
    /// <param name="arguments">The arguments of its spec.</param>
    /// <param name="variables">The variables of its spec.</param>
    public ApplicationSettings(
        ApplicationProject project, IReadOnlyList<string> arguments, IEnumerable<KeyValuePair<string, string>> variables)
    {
        _directory = project.ContentDirectory;
        EnvironmentName = FindInArguments(arguments)
            ?? FindEnvironment(variables)
            ?? _environmentVariables.Select(Environment.GetEnvironmentVariable).FirstOrDefault(name => !string.IsNullOrEmpty(name))
            ?? Default;
        Configuration = Read(project, EnvironmentName);
    }

    public string EnvironmentName { get; }

    /// <summary>Its settings files and user secrets; empty when one is invalid, which the application reports better.</summary>
    public IConfigurationRoot Configuration { get; }

    /// <summary>Adds the variables for the environment that are missing, so that web applications and workers get the same one.</summary>
    public IEnumerable<KeyValuePair<string, string>> AddEnvironmentTo(IEnumerable<KeyValuePair<string, string>> variables)
    {
        var own = variables.ToList();
        var name = FindEnvironment(own) ?? EnvironmentName;
        return [.. _environmentVariables.Select(variable => KeyValuePair.Create(variable, name)), .. own];
    }

    /// <summary>Returns the values of each settings file, and those of the variables that the application inherits or gets.</summary>
    /// <param name="variables">The variables of its spec.</param>
    public IEnumerable<ApplicationSetting> List(IEnumerable<KeyValuePair<string, string>> variables)
    {
        // Its code may add any of these files, such as appsettings.Local.json.
        var files = Directory.GetFiles(_directory, "appsettings.*.json")
            .Select(file => Build(new ConfigurationBuilder().AddJsonFile(file)));
        var inherited = new ConfigurationBuilder().AddEnvironmentVariables().Build();
        return
        [
            .. from provider in files.Prepend(Configuration).Append(inherited).SelectMany(source => source.Providers)
               from entry in new ConfigurationRoot([provider]).AsEnumerable()
               where entry.Value is not null
               select new ApplicationSetting(entry.Key, entry.Value!, IsOfSpec: false),
            .. from variable in variables
               select new ApplicationSetting(variable.Key.Replace("__", ":", StringComparison.Ordinal), variable.Value, IsOfSpec: true),
        ];
    }

    private static string? FindEnvironment(IEnumerable<KeyValuePair<string, string>> variables) => _environmentVariables
        .Select(name => variables.LastOrDefault(variable => variable.Key.Equals(name, StringComparison.OrdinalIgnoreCase)).Value)
        .FirstOrDefault(value => !string.IsNullOrEmpty(value));

    private static string? FindInArguments(IReadOnlyList<string> arguments)
    {
        const string Option = "--environment";
        return arguments.Select((argument, index) =>
                argument.Equals(Option, StringComparison.OrdinalIgnoreCase) ? arguments.ElementAtOrDefault(index + 1)
                : argument.StartsWith($"{Option}=", StringComparison.OrdinalIgnoreCase) ? argument[(Option.Length + 1)..]
                : null)
            .LastOrDefault(name => name is not null);
    }

    private static IConfigurationRoot Read(ApplicationProject project, string environmentName)
    {
        var configuration = new ConfigurationBuilder();
        string[] names = ["appsettings.json", $"appsettings.{environmentName}.json"];
        foreach (var file in names.Select(name => Path.Combine(project.ContentDirectory, name)).Where(File.Exists))
        {
            configuration.AddJsonFile(file);
        }

        if (project.UserSecretsId is { } id && environmentName.Equals(Default, StringComparison.OrdinalIgnoreCase))
        {
            configuration.AddUserSecrets(id);
        }

        return Build(configuration);
    }

    private static IConfigurationRoot Build(IConfigurationBuilder configuration)
    {
        try
        {
            return configuration.Build();
        }
        catch (Exception e) when (e is InvalidDataException or JsonException)
        {
            return new ConfigurationBuilder().Build();
        }
    }
}
