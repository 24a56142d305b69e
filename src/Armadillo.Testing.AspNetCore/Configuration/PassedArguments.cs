using System.Text.RegularExpressions;

namespace Armadillo.Testing.AspNetCore.Configuration;

/// <summary>Finds the arguments of <c>CreateHostBuilder</c> in the error of a start.</summary>
/// <param name="values">The keys and values that were passed.</param>
/// <param name="hideSecrets">Masks the secrets in a text.</param>
internal sealed class PassedArguments(Dictionary<string, string> values, Func<string, string> hideSecrets)
{
    public bool AreQuotedBy(Exception error) => ListMessages(error) is var text && HideValues(text) != text;

    /// <summary>Returns the error without the values; null if it shows neither an argument nor the secret of one.</summary>
    public string? Describe(Exception error)
    {
        var text = ListMessages(error);
        if (AreQuotedBy(error))
        {
            text = $"{HideValues(text)}\nCreateHostBuilder has got the fixture's values as arguments, and the application takes them for "
                + $"its own. {HostBuilderMethod.Remedy}";
        }
        else if (!values.Values.SelectMany(ListSecrets).Any(text.Contains) || hideSecrets(text) == text)
        {
            return null;
        }

        return hideSecrets($"{text}\n{error.GetBaseException().StackTrace}");
    }

    private static string ListMessages(Exception error)
    {
        var messages = new List<string>();
        for (var cause = error; cause is not null; cause = cause.InnerException)
        {
            messages.Add($"{cause.GetType().Name}: {cause.Message}");
        }

        return string.Join('\n', messages);
    }

    private static string[] Split(string value) => value.Split([';', ',', '=', ':', '@', ' '], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The application may have taken an argument apart.</summary>
    private IEnumerable<string> ListSecrets(string value) => Split(value).Except(Split(hideSecrets(value)));

    private string HideValues(string text) =>
        values.Keys.Aggregate(text, (rest, key) => Regex.Replace(rest, $"(?i)(?<=-{Regex.Escape(key)}=)[^'\n]*", "…"));
}
