using System.Text.Json;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Programs;

/// <summary>What an arangod is asked before it starts, and what its answers mean.</summary>
/// <param name="arangod">The program.</param>
internal sealed class ArangodQuestions(Arangod arangod)
{
    /// <summary>Only builds with failure points have this option. On others it skips the tests, and is no mistake of the spec.</summary>
    public const string FailurePointOption = "server.failure-point";

    private readonly Lock _lock = new();

    /// <summary>All servers of a cluster get the same answer, a quarter of a megabyte, which is read once.</summary>
    private (ProgramAnswer Answer, Dictionary<string, HashSet<string>> Options)? _lastRead;

    /// <summary>Returns what to ask next: its version and options, then whether it accepts options that it has not listed.</summary>
    /// <param name="userOptions">The options that the user has set.</param>
    /// <param name="environment">The variables that it needs to start.</param>
    /// <param name="answers">The answers so far.</param>
    public IReadOnlyList<ProgramQuestion> GetNext(
        StartupOptions userOptions, IReadOnlyDictionary<string, string> environment, IReadOnlyList<ProgramAnswer> answers)
    {
        return answers.Count switch
        {
            // Except for --version, arangod first loads arangod.conf, and ends when there is none.
            0 => [Ask("--version"), Ask("--dump-options", "--configuration=none")],
            2 => [.. GetUnlistedOptions(GetOptions(answers[1]), userOptions).Select(Check)],
            _ => [],
        };

        ProgramQuestion Ask(params string[] arguments) =>
            new(arangod.Program, [.. arangod.LeadingArguments, .. arguments]) { Environment = environment };

        ProgramQuestion Check(string name) =>
            Ask(["--configuration=none", "--check-configuration=true", .. StartupOptions.None.With(name, userOptions[name]).ToArguments()]);
    }

    /// <summary>Reads the answers to all questions.</summary>
    /// <exception cref="SpecException">The program did not answer as an arangod, or does not know an option of the user.</exception>
    /// <exception cref="TestSkippedException">The emulator would ignore an option of the user.</exception>
    public ArangodBuild ReadBuild(StartupOptions userOptions, IReadOnlyList<ProgramAnswer> answers)
    {
        if (answers[0].ExitCode != 0)
        {
            throw CreateException("--version", answers[0]);
        }

        var lines = SplitLines(answers[0].Output);
        var details = lines.Skip(1).Select(line => line.Split(": ", 2)).Where(pair => pair.Length == 2).DistinctBy(pair => pair[0])
            .ToDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
        var options = GetOptions(answers[1]);
        var unlisted = GetUnlistedOptions(options, userOptions).ToList();
        var refused = unlisted.Where((_, index) => answers[2 + index].ExitCode == ArangodExitCodes.UnknownOption).ToList();
        var build = new ArangodBuild(arangod, lines.FirstOrDefault() ?? "", details, options, [.. unlisted.Except(refused)]);
        if (refused.Count > 0)
        {
            throw new SpecException("ArangoDB", refused.ConvertAll(build.DescribeUnknownOption));
        }

        if (arangod.IsEmulator)
        {
            EmulatedOptions.SkipIfUnused(userOptions);
        }

        return build;
    }

    private static IEnumerable<string> GetUnlistedOptions(Dictionary<string, HashSet<string>> options, StartupOptions userOptions) =>
        userOptions.Names.Where(name =>
            !options.ContainsKey(name) && name != FailurePointOption && !name.StartsWith("emulator.", StringComparison.Ordinal));

    private static string[] SplitLines(string text) =>
        text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Returns the roles that have an option, by its name; none when it does not say.</summary>
    private Dictionary<string, HashSet<string>> GetOptions(ProgramAnswer answer)
    {
        lock (_lock)
        {
            if (_lastRead?.Answer != answer)
            {
                _lastRead = (answer, ReadOptions(answer));
            }

            return _lastRead.Value.Options;
        }
    }

    private Dictionary<string, HashSet<string>> ReadOptions(ProgramAnswer answer)
    {
        if (answer.ExitCode != 0)
        {
            throw CreateException("--dump-options", answer);
        }

        try
        {
            // A sanitizer or a library may write lines before it.
            var start = Math.Max(0, answer.Output.IndexOf('{', StringComparison.Ordinal));
            using var document = JsonDocument.Parse(answer.Output.AsMemory(start));
            var options = new Dictionary<string, HashSet<string>>(StringComparer.Ordinal);
            foreach (var option in document.RootElement.EnumerateObject())
            {
                var roles = options[option.Name] = new HashSet<string>(StringComparer.Ordinal);

                // An executable whose name does not end with "arangod" lists no roles.
                if (option.Value.TryGetProperty("component", out var component))
                {
                    roles.UnionWith(component.EnumerateArray().Select(role => role.GetString()!));
                }
            }

            return options;
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            throw new SpecException(
                "ArangoDB", [$"{arangod} did not answer '--dump-options' with its startup options. Is it an arangod?"], e);
        }
    }

    private SpecException CreateException(string question, ProgramAnswer answer)
    {
        var exit = new ProcessExit(answer.ExitCode, null, CoreDumped: false, default)
            + (ArangodExitCodes.Explain(answer.ExitCode) is { } meaning ? $" ({meaning})" : "");

        // The frames of a stack would push out the exception above them.
        var lines = SplitLines($"{answer.Output}\n{answer.Errors}")
            .Where(line => !line.StartsWith("at ", StringComparison.Ordinal) && !line.StartsWith("--- End of ", StringComparison.Ordinal))
            .TakeLast(5)
            .Prepend($"{arangod} was asked '{question}' and ended with {exit}.");
        return new SpecException("ArangoDB", [string.Join(Environment.NewLine, lines)]);
    }
}
