using System.Text;
using Armadillo.Testing.CallSites;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Writes one finding of the report: its routes, its message, and how to replay and accept it.</summary>
internal static class FindingText
{
    /// <summary>Fewer entries than this are short enough, and accept nothing that was not reviewed.</summary>
    private const int MinEntriesForWildcard = 3;

    public static string GetTitle(RouteSweep sweep) => sweep.Routes is [var first, var second]
        ? $"{sweep.Description}: A is {first}, and B is {second}"
        : $"{sweep.Description}: {sweep.Name}";

    public static string GetTitle(FindingGroup group)
    {
        if (group.Names.Count == 1)
        {
            return GetTitle(group.Shown);
        }

        var routes = SweepText.Count(group.Sweeps.SelectMany(sweep => sweep.Routes).Distinct().Count(), "route");
        var titles = group.Sweeps.Select(sweep => sweep.Title).Distinct().ToList();
        return titles is [{ } title] ? $"one cause on {routes}: {title}" : $"one cause on {routes}";
    }

    /// <param name="group">The finding.</param>
    /// <param name="accepted">The file of accepted findings.</param>
    /// <param name="writer">Has added entries to it; null when the run writes none.</param>
    public static string Describe(FindingGroup group, AcceptedFindings accepted, EntryWriter? writer)
    {
        var places = group.Names.Count > 1 ? $"{DescribePlaces(group)}\n\n" : "";
        return $"{places}{group.Shown.Text}\n\n{DescribeNextSteps(group, accepted, writer)}";
    }

    /// <summary>Lists the routes of a finding that has several, and names the one whose details follow.</summary>
    public static string DescribePlaces(FindingGroup group)
    {
        var places = group.Sweeps.Select(DescribePlace).Distinct().Select(place => $"\n  - {place}");
        return $"Found on:{string.Concat(places)}\n\nFor example, {GetTitle(group.Shown)}";
    }

    /// <summary>Says how to replay a finding, and how to accept it.</summary>
    public static string DescribeNextSteps(FindingGroup group, AcceptedFindings accepted, EntryWriter? writer)
    {
        var (text, shown, findings) = (new StringBuilder(), group.Shown, group.Findings);
        text.Append("Reached by: ").Append(shown.TestName).Append("\nReplay: ").Append(shown.Replay);
        AppendWaysOut(text, group);
        var byPresence = findings.ToLookup(finding => writer?.HasSaved(finding) == true || accepted.Contains(finding));
        AppendEntries(text, [.. byPresence[false]], these => $"To accept it, add {these} with a reason to {accepted.FilePath}:");
        AppendEntries(text, [.. byPresence[true]], these => $"To accept it, give {these} a reason in {accepted.FilePath}:");
        foreach (var alike in findings.GroupBy(finding => finding with { Route = EntryRoute.Everything }))
        {
            if (alike.Count() >= MinEntriesForWildcard)
            {
                text.Append("\nOne entry can replace ").Append(alike.Count())
                    .Append(" of them, but it also accepts such a finding on every other route, including those that are added later:\n  ")
                    .Append(AcceptedFindings.Format(alike.Key));
            }
        }

        return text.ToString();
    }

    /// <summary>Names the settings that fit the finding.</summary>
    private static void AppendWaysOut(StringBuilder text, FindingGroup group)
    {
        if (group.Sweeps.All(sweep => sweep.IgnoreOffer.Count > 0))
        {
            AppendIgnoreOffer(text, group);
        }

        const string Setting = nameof(ArmadilloOptions.SweepCallerRepeats);
        if (group.Sweeps.All(sweep => sweep.IsWarning))
        {
            text.Append('\n').Append(group.Shown.Warning);
        }
        else if (group.Shown.Verdict == RouteVerdict.NeedsRetry)
        {
            text.Append("\nIf your callers repeat a request that has failed, this line in armadillo.json makes such findings warnings:")
                .Append($"\n  \"{Setting}\": true");
        }
    }

    private static void AppendIgnoreOffer(StringBuilder text, FindingGroup group)
    {
        const string Variable = "ARMADILLO_SWEEP_IGNORE";
        var offered = group.Sweeps.SelectMany(sweep => sweep.IgnoreOffer).Distinct().ToList();
        var all = group.Shown.AlreadyIgnored.Union(offered).ToList();
        text.Append("\nNothing but ").AppendJoin(" and ", offered).Append(" differs. If nobody relies on that, as with a log, ")
            .Append("a concurrency stamp or the time of the last visit, set this in armadillo.json. ")
            .Append("It hides every bug in that data; responses and all other data are still compared:")
            .Append($"\n  \"{nameof(ArmadilloOptions.SweepIgnore)}\": [").AppendJoin(", ", all.Select(SweepText.Quote)).Append(']');
        if (Environment.GetEnvironmentVariable(Variable) is { Length: > 0 })
        {
            text.Append($"\nIn this run, an environment variable overrides that file, so change it too:\n  {Variable}='")
                .AppendJoin(';', all).Append('\'');
        }
    }

    private static string DescribePlace(RouteSweep sweep)
    {
        var line = sweep.Location is null ? "" : $" at {new CallSite(sweep.Location).Label}";
        return $"{sweep.Name}{line} ({RouteSweep.Describe(sweep.Verdict)}, {sweep.Remark})";
    }

    private static void AppendEntries(StringBuilder text, List<AcceptedFinding> findings, Func<string, string> introduce)
    {
        if (findings.Count > 0)
        {
            text.Append('\n').Append(introduce(findings.Count == 1 ? "this" : "these"));
            findings.ForEach(finding => text.Append("\n  ").Append(AcceptedFindings.Format(finding.ToEntry())));
        }
    }
}
