using System.Reflection;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Composes the command that repeats one sweep. Each test runner has its own options for selecting a test.</summary>
/// <param name="Arguments">The command line of the test process.</param>
/// <param name="References">The assemblies that its executable references. With VSTest, that is the test host, except in xUnit v3.</param>
internal sealed record ReplayCommand(IReadOnlyList<string> Arguments, IReadOnlyList<string> References)
{
    public static ReplayCommand ForThisProcess { get; } = new(
        Environment.GetCommandLineArgs(), [.. Assembly.GetEntryAssembly()?.GetReferencedAssemblies().Select(name => name.Name!) ?? []])
    {
        IsForWindows = HostPlatform.IsWindows,
        HasPlatformExtensions = Array.Exists(
            AppDomain.CurrentDomain.GetAssemblies(), assembly => assembly.GetName().Name == "Microsoft.Testing.Extensions.MSBuild"),
    };

    /// <summary>Whether the shell takes no environment variables in front of a command.</summary>
    public bool IsForWindows { get; init; }

    /// <summary>Whether Microsoft.Testing.Platform has loaded its extensions. An executable of xUnit v3 has a second runner.</summary>
    public bool HasPlatformExtensions { get; init; }

    private bool IsXunitV3 => References.Any(name => name.StartsWith("xunit.v3.", StringComparison.Ordinal));

    /// <summary>VSTest starts an executable of xUnit v3 with <c>@@</c>.</summary>
    private bool IsVSTest => Arguments.Contains("@@") || !(IsXunitV3 || References.Contains("Microsoft.Testing.Platform"));

    /// <param name="sweep">The kind of sweep.</param>
    /// <param name="routes">The routes of its requests.</param>
    /// <param name="test">The test that has sent them; null for all tests.</param>
    /// <param name="isOfShard">Whether the command must override the setting <c>SweepShard</c>, which may still be set.</param>
    public string Compose(string sweep, IEnumerable<string> routes, TestIdentity? test, bool isOfShard = false)
    {
        var isDotnetTest = IsVSTest || Arguments.Contains("--dotnet-test-pipe");
        var command = isDotnetTest || Arguments.Contains("--internal-msbuild-node") ? "dotnet test" : "dotnet run";
        var filter = test?.ClassName is null ? "" : $"{(isDotnetTest ? "" : " --")} {GetFilter(test)}";
        var routeList = string.Join(';', routes.Distinct());
        List<string> variables = [$"ARMADILLO_SWEEP={sweep}"];
        if (isOfShard)
        {
            variables.Add("ARMADILLO_SWEEP_SHARD=1/1");
        }

        if (IsForWindows)
        {
            return $"{command} -e {string.Join(" -e ", variables)} -e {Quote($"ARMADILLO_SWEEP_ROUTES={routeList}")}{filter}";
        }

        return $"{string.Join(' ', variables)} ARMADILLO_SWEEP_ROUTES={Quote(routeList)} {command}{filter}";
    }

    /// <summary>
    /// Cuts a name at its first special character, because MSBuild, VSTest and each adapter escape differently. The filter then selects
    /// more tests, of which the routes still select the one sweep.
    /// </summary>
    private static string GetPlainStart(string name) =>
        string.Concat(name.TakeWhile(c => char.IsLetterOrDigit(c) || c is '_' or '.' or '+'));

    private string GetFilter(TestIdentity test)
    {
        // The arguments of a theory may be secrets, so a test is named by its method.
        var method = $"{test.ClassName}.{test.MethodName}";
        var start = GetPlainStart(method);
        if (IsXunitV3 && !IsVSTest)
        {
            var isPlatform = HasPlatformExtensions || Arguments.Any(argument => argument is "--server" or "--internal-msbuild-node");
            return $"{(isPlatform ? "--filter-method" : "-method")} {Quote(start == method ? method : $"{start}*")}";
        }

        // NUnit filters by the display name, which has the arguments of the class, and may have another name in place of the method's.
        var className = GetPlainStart(test.ClassName!);
        var isRenamed = test.DisplayName.StartsWith(className, StringComparison.Ordinal)
            && !test.DisplayName.StartsWith(start, StringComparison.Ordinal);
        return $"--filter {Quote($"FullyQualifiedName~{(isRenamed ? className : start)}")}";
    }

    private string Quote(string text) => IsForWindows ? $"\"{text}\"" : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
