using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Plans;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Diagnostics;

/// <summary>A command for the shell that starts an instance again as it was started. Secrets in variables must be filled in.</summary>
internal static class StartCommand
{
    private static readonly string[] SecretNames = ["PASS", "SECRET", "TOKEN", "KEY", "CREDENTIAL", "AUTH"];

    internal static string Compose(InstancePlan plan)
    {
        if (HostPlatform.IsWindows && plan.Container is null)
        {
            return ComposeForPowerShell(plan);
        }

        // Omits what the test host's own environment already contains.
        var variables = plan.Environment
            .Where(variable => plan.Container is not null || Environment.GetEnvironmentVariable(variable.Key) != variable.Value)
            .Select(variable => $"{variable.Key}={(IsSecret(variable.Key) ? "..." : ShellText.Quote(SecretText.Redact(variable.Value)))}")
            .Order(StringComparer.Ordinal).ToList();
        return plan.Container is null
            ? $"cd {ShellText.Quote(plan.WorkingDirectory)} && {ComposeLimitCommand(plan.Spec.Limits)}"
                + $"{string.Concat(variables.Select(variable => variable + " "))}{plan.CommandLine}"
            : ContainerPlanner.BuildCommandLine(plan, variables);
    }

    private static string ComposeForPowerShell(InstancePlan plan)
    {
        var variables = plan.Environment
            .Where(variable => Environment.GetEnvironmentVariable(variable.Key) != variable.Value)
            .Select(entry => PowerShellText.SetVariable(entry.Key, IsSecret(entry.Key) ? "..." : SecretText.Redact(entry.Value)))
            .Order(StringComparer.Ordinal);
        return string.Join("; ", [$"cd -LiteralPath {PowerShellText.Quote(plan.WorkingDirectory)}", .. variables, plan.CommandLine]);
    }

    private static string ComposeLimitCommand(ProcessLimits limits)
    {
        var options = string.Create(
            CultureInfo.InvariantCulture, $"{(limits.OpenFiles is { } files ? $" -n {files}" : "")}{(limits.AddressSpaceBytes is { } bytes ? $" -v {bytes / 1024}" : "")}");
        return options.Length == 0 ? "" : $"ulimit{options} && ";
    }

    private static bool IsSecret(string name) => SecretNames.Any(word => name.Contains(word, StringComparison.OrdinalIgnoreCase));
}
