using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.SuiteRuns;

// The runs start servers and sweep by timers, so one at a time is enough for a small machine.
[assembly: CollectionBehavior(DisableTestParallelization = true)]

namespace Armadillo.Testing.SuiteSweeps.Tests;

/// <summary>A real run of a suite with the setting Sweep.</summary>
public abstract partial class SweptRun(string project, string sweep, params IReadOnlyList<string> arguments) : SuiteRun(project, arguments)
{
    public const string Sample = "../samples/SuiteSweep/Club.Tests";
    public const string NUnit = "Armadillo.Testing.NUnit.SuiteScenarios";
    public const string XunitV3 = "Armadillo.Testing.XunitV3.SuiteScenarios";

    public string Page => File.ReadAllText(Path.Combine(Root, "sweep-report.html"));

    /// <summary>The rows of the report on the console, as <c>verdict | route | remarks</c>.</summary>
    public List<string> Rows => [.. Row().Matches(Output).Select(row => Columns().Replace(row.Value.Trim(), " | "))];

    protected virtual string Routes => "*";

    protected virtual string Accepted => "[]";

    protected override IReadOnlyDictionary<string, string> Variables
    {
        get
        {
            var path = Path.Combine(Root, "accepted.json");
            File.WriteAllText(path, Accepted.ReplaceLineEndings("\r\n"), Encoding.Unicode);
            return new Dictionary<string, string>
            {
                ["ARMADILLO_SWEEP"] = sweep,
                ["ARMADILLO_SWEEP_ROUTES"] = Routes,
                ["ARMADILLO_SWEEP_ACCEPTED_FILE"] = path,
                ["ARMADILLO_TESTS__BUNDLE_DIRECTORY"] = Root,
                ["ARMADILLO_LIFECYCLE__MEASUREMENT_INTERVAL"] = "1m",

                // Each wait polls the servers. The one suite whose requests leave work behind sets a longer period.
                ["ARMADILLO_TESTS__QUIET_PERIOD"] = "50ms",
            };
        }
    }

    [GeneratedRegex(
        "^  (wrong data|wrong response|server error|needs retry|accepted|passed|partly swept|not swept)  .*", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex(" {2,}")]
    private static partial Regex Columns();
}

/// <summary>Runs some methods of the xUnit v3 suite as a program, which starts four processes fewer than <c>dotnet test</c>.</summary>
public abstract class ProgramRun(string sweep, string methods) : SweptRun(XunitV3, sweep, "--filter-method", methods)
{
    public override TestPlatform Platform =>
        TestPlatform.Program with { Report = ["--no-ansi", "--report-xunit-trx", "--report-xunit-trx-filename", "run.trx"] };
}
