using System.Text.RegularExpressions;

namespace Armadillo.Testing.Postgres.Data;

/// <summary>Explains why a data directory or a template could not be created.</summary>
internal static partial class InitializationErrors
{
    /// <summary>Returns the output of <c>initdb</c> from its first error on, which may be one of the server that it has run.</summary>
    public static string Describe(string output, string locale) => output[FirstError().Match(output).Index..] + FindRemedy(output, locale);

    /// <summary>Returns what to append to an error; empty if no remedy is known.</summary>
    public static string FindRemedy(string error, string locale) => InvalidLocale().IsMatch(error)
        ? $"\nThe server's machine lacks the locale {locale}; 'locale -a' lists those that it has. On Debian and Ubuntu, install the "
            + "package locales, add the locale to /etc/locale.gen, and run locale-gen. Or set an Image that has it."
        : "";

    [GeneratedRegex("initdb: |FATAL: |PANIC: |ERROR: |child process |Bus error")]
    private static partial Regex FirstError();

    [GeneratedRegex(@"invalid (LC_\w+ )?locale name", RegexOptions.ExplicitCapture)]
    private static partial Regex InvalidLocale();
}
