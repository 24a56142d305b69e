using System.Globalization;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Standby;

/// <summary>Chooses what must be the same for a later run to reuse servers: the spec, and the plan that was made from it.</summary>
internal static class WarmInputs
{
    /// <summary>
    /// How the variables begin that shells, terminals, editors and build tools set, each run other ones, and that no server needs.
    /// Those of this library change specs and plans.
    /// </summary>
    private static readonly string[] _variablesOfTools =
    [
        "_", "SHLVL", "PWD", "OLDPWD", "TERM", "COLUMNS", "LINES", "TMUX", "WINDOWID", "SSH_", "XDG_SESSION_",
        "VSCODE_", "RESHARPER_", "JETBRAINS_", "ARMADILLO_", "DOTNET_HOST_PATH", "DOTNET_CLI_",
        "DOTNET_NUGET_", "NUGET_", "MSBUILD", "VSTEST_", "TESTINGPLATFORM_",
    ];

    /// <summary>Describes a spec with the files that it names and the code that it calls.</summary>
    /// <exception cref="NotSupportedException">A part of the spec can differ in ways that cannot be seen. The message names it.</exception>
    public static IReadOnlyDictionary<string, string> Describe(ITopologySpec spec)
    {
        var fingerprint = Fingerprint.OfSpec(spec.GetType().Name, spec);
        var stored = new StoredFingerprint();
        stored.AddCode(typeof(WarmInputs));
        stored.Add(fingerprint, MayNameFiles);
        foreach (var file in fingerprint.Parts.Select(part => part.Value).OfType<ITopologySpec>().SelectMany(part => part.FindInputFiles()))
        {
            stored.AddNamedFiles(file);
        }

        return stored.Parts;
    }

    /// <summary>Describes command lines, environments, programs and containers.</summary>
    public static IReadOnlyDictionary<string, string> Describe(TopologyPlan plan)
    {
        var stored = new StoredFingerprint();
        foreach (var instance in plan.Instances)
        {
            var name = instance.Spec.Name;
            stored.Add(Fingerprint.OfSpec($"the program of {name}", instance.Program));
            stored.Add(Fingerprint.OfSpec($"the container of {name}", instance.Spec.Container), MayNameFiles);
            stored.Add(Fingerprint.OfSpec($"the working directory of {name}", instance.WorkingDirectory), IsOutsideOfWorkspace);
            foreach (var (index, argument) in instance.Arguments.Index())
            {
                var argumentName = string.Create(CultureInfo.InvariantCulture, $"argument {index + 1} of {name}");
                stored.Add(Fingerprint.OfSpec(argumentName, argument), IsOutsideOfWorkspace);
            }

            foreach (var (variable, value) in instance.Environment.Where(variable => !BelongsToTestRun(variable.Key)))
            {
                stored.AddValue($"variable {variable} of {name}", value);
            }
        }

        return stored.Parts;

        bool IsOutsideOfWorkspace(FingerprintPart part) => !part.Text.Contains(plan.Workspace.Directory, StringComparison.Ordinal);
    }

    /// <summary>The target of a mount is no path of this machine.</summary>
    private static bool MayNameFiles(FingerprintPart part) => part.Owner is not ContainerMount mount || Equals(part.Value, mount.Source);

    private static bool BelongsToTestRun(string variable) =>
        Array.Exists(_variablesOfTools, prefix => variable.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));
}
