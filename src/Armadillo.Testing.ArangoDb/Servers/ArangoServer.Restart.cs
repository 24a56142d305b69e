using Armadillo.Testing.ArangoDb.Programs;

namespace Armadillo.Testing.ArangoDb;

public sealed partial class ArangoServer
{
    /// <summary>The arangod that the server runs. The servers of a topology differ while it is upgraded.</summary>
    public Arangod Arangod { get; internal set; }

    private IEnumerable<string> OptionArguments => Instance.Plan.Arguments.Skip(Arangod.LeadingArguments.Count);

    /// <summary>
    /// Stops the server gracefully if it is running, then starts it with changed startup options and waits until it is ready. The options last until they are
    /// changed again; if a test does not restore them, the next test gets a fresh topology.
    /// </summary>
    /// <param name="options">Each replaces all previous values of the option.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="SpecException">This version does not know one of the options; the server continues to run.</exception>
    public async Task RestartAsync(StartupOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        _ = await AskAsync(Arangod, Instance.Plan.Spec, options, cancellationToken).ConfigureAwait(false);
        var newArguments = options.ToArguments().GroupBy(GetName).ToDictionary(group => group.Key, group => group.ToList(), StringComparer.Ordinal);
        var arguments = new List<string>(Arangod.LeadingArguments);
        foreach (var argument in OptionArguments)
        {
            // In its old place, so that the command line is the same when a test restores an option.
            arguments.AddRange(newArguments.Remove(GetName(argument), out var replacement) ? replacement
                : options.Names.Any(name => GetName(argument) == $"--{name}") ? [] : [argument]);
        }

        arguments.AddRange(newArguments.Values.SelectMany(values => values));
        await Instance.RestartAsync(plan => plan with { Arguments = arguments }, cancellationToken).ConfigureAwait(false);

        static string GetName(string argument) => argument.Split('=')[0];
    }

    /// <summary>Replaces arangod. The new version first upgrades the data in a separate run.</summary>
    /// <param name="arangod">The later version.</param>
    /// <param name="userOptions">The options that must not be left out.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    internal async Task UpgradeAsync(Arangod arangod, StartupOptions userOptions, CancellationToken cancellationToken)
    {
        if (arangod.IsEmulator != Arangod.IsEmulator || arangod.Image is null != Arangod.Image is null || arangod.Address is not null)
        {
            throw new ArgumentException($"{Name} runs {Arangod} and cannot be upgraded to {arangod}, which is of another kind.", nameof(arangod));
        }

        var spec = Instance.Plan.Spec;
        spec = spec with { Container = arangod.Image is { } image ? spec.Container! with { Image = image } : null };
        var build = await AskAsync(arangod, spec, userOptions, cancellationToken).ConfigureAwait(false);
        var options = ArangodFiles.Find(arangod).ReplaceIn(StartupOptions.Parse(OptionArguments));
        string[] arguments = [.. arangod.LeadingArguments, .. build.Adapt(options, Role.ToRoleName(), userOptions).ToArguments()];
        await Instance.RestartAsync(
            plan => plan with
            {
                Spec = spec with { RunsToCompletion = true, Readiness = Condition.Launched },
                Program = arangod.Program,
                Arguments = [.. arguments, "--database.auto-upgrade=true"],
            },
            cancellationToken).ConfigureAwait(false);
        await Instance.RestartAsync(plan => plan with { Spec = spec, Program = arangod.Program, Arguments = arguments }, cancellationToken).ConfigureAwait(false);
        Arangod = arangod;
    }

    private async Task<ArangodBuild> AskAsync(Arangod arangod, InstanceSpec spec, StartupOptions userOptions, CancellationToken cancellationToken)
    {
        var environment = spec.Questions([]) is [var question, ..] ? question.Environment : new Dictionary<string, string>();
        var questions = new ArangodQuestions(arangod);
        var answers = await Instance.AskProgramAsync(
            spec with { Questions = answers => questions.GetNext(userOptions, environment, answers) },
            cancellationToken).ConfigureAwait(false);
        return questions.ReadBuild(userOptions, answers);
    }
}
