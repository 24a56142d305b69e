using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Redis.Specs;

/// <summary>Builds the instance of a spec.</summary>
internal static partial class RedisInstanceBuilder
{
    private const string PasswordOption = "--requirepass";

    /// <summary>Data survives a kill of the server, as in production, but nobody waits for the disk.</summary>
    private static readonly string[] _defaults =
        ["--port", "{port}", "--dir", "{data}", "--save", "", "--appendonly", "yes", "--appendfsync", "no", "--databases", "1000"];

    public static InstanceSpec Build(RedisSpec spec)
    {
        var (arguments, password) = SeparatePassword(spec.Arguments);

        // In an image, the executable replaces the entry point, which would run it as a user without access to the directory.
        var executable = spec.Executable ?? "redis-server";
        var instance = new ServerSpec(executable, [.. _defaults, .. arguments])
        {
            Name = spec.Name,
            Container = spec.Image is null ? null : new ContainerSpec(spec.Image),

            // The port is open earlier, while the data is read after a restart.
            Readiness = Condition.LogLine("Ready to accept connections"),
        }.ToInstanceSpec();
        return instance with
        {
            Scheme = "redis",
            Questions = answers => answers.Count == 0 ? [new ProgramQuestion(executable, "--version")] : [],
            Prepare = password is null ? null : (plan, token) => SecretFile.WriteAsync(GetFile(plan), FormatSetting(password), token),
            Arguments = plan =>
            [
                .. password is null ? Array.Empty<string>() : [GetFile(plan)],
                "--bind", plan.Self.ListenAddress, "--protected-mode", "no",

                // DEBUG DIGEST verifies the reset. Older versions always allow it, and do not know the option.
                .. HasDebugOption(plan) ? ["--enable-debug-command", "yes"] : Array.Empty<string>(),
                .. instance.Arguments(plan),
            ],
            Access = plan => RedisAccess.Describe($"{plan.Self.Address}:{plan.Self.Port}", 0, password),
        };
    }

    private static bool HasDebugOption(PlanContext plan) =>
        plan.Answers is [var answer] && MajorVersion().Match(answer.Output) is { Success: true } match
        && int.Parse(match.Groups["major"].ValueSpan, CultureInfo.InvariantCulture) >= 7;

    private static string GetFile(PlanContext plan) => SecretFile.GetUserSecretPath(plan, "password.conf");

    /// <summary>As bytes, so that no character means anything to the parser of the file.</summary>
    private static string FormatSetting(string password) =>
        $"requirepass \"{string.Concat(Encoding.UTF8.GetBytes(password).Select(value => $"\\x{value:x2}"))}\"\n";

    /// <summary>Takes the password out of the arguments, which every user of the machine can read. An empty one is none.</summary>
    private static (List<string> Arguments, string? Password) SeparatePassword(IReadOnlyList<string> allArguments)
    {
        var arguments = allArguments.ToList();
        string? password = null;
        while (arguments.FindIndex(IsPasswordOption) is var index and >= 0 && index + 1 < arguments.Count)
        {
            password = arguments[index + 1];
            arguments.RemoveRange(index, 2);
        }

        return (arguments, password is "" ? null : password);

        static bool IsPasswordOption(string argument) => argument.Equals(PasswordOption, StringComparison.OrdinalIgnoreCase);
    }

    [GeneratedRegex(@"\bv=(?<major>[0-9]{1,4})\.")]
    private static partial Regex MajorVersion();
}
