using System.Collections;
using System.Reflection;
using Armadillo.Testing.Runs;

namespace Armadillo.Testing.Fixtures;

/// <summary>
/// Finds out whether <c>OnStartedAsync</c> may store an address or an "already seeded" flag for the whole process. A second topology would
/// make that value wrong. Create it before the call.
/// </summary>
internal sealed class ProcessWideResults(Type fixture)
{
    private const BindingFlags Static = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private readonly IDictionary _variables = Environment.GetEnvironmentVariables();

    /// <summary>Returns a clause that follows "because"; null when there is no sign of such a value.</summary>
    public string? Find()
    {
        var fields = TestClasses.GetSelfAndBaseTypes(fixture).SelectMany(type => type.GetFields(Static));
        if (fields.Any(field => field is { IsInitOnly: false, IsLiteral: false } && !field.IsDefined(typeof(ThreadStaticAttribute))))
        {
            return $"{fixture.Name} has a writable static field, in which OnStartedAsync may have stored a result";
        }

        var changed = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().Where(now => !Equals(now.Value, _variables[now.Key]));
        return changed.Select(variable => $"the environment variable {variable.Key} was set during OnStartedAsync").FirstOrDefault();
    }
}
