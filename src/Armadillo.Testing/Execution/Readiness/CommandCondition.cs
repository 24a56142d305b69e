using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Readiness;

/// <summary>Runs a command. An empty one in a container is the health check of its image, or else a check of its port.</summary>
internal sealed class CommandCondition(string program, IReadOnlyList<string> arguments, Regex? outputPattern, bool isInContainer) : Condition
{
    private const int MaxExcerptLength = 160;

    public override string Description => program.Length == 0 ? "the health check of the image succeeds" :
        $"the command {Path.GetFileName(program)} {string.Join(' ', arguments)} exits with 0{(outputPattern is null ? "" : $" and its output matches /{outputPattern}/")}";

    internal override ConditionProbe CreateProbe(ConditionContext context)
    {
        var command = new InstanceCommand(program, arguments, context.Target, isInContainer);
        return new SimpleProbe(async token =>
        {
            var result = await command.RunAsync(token).ConfigureAwait(false);
            if (result == CommandResult.NoHealthCheck && context.Target.HasTcpPort)
            {
                return await ConnectAsync(context, token).ConfigureAwait(false);
            }

            var (exitCode, text) = result;
            var isMet = exitCode == 0 && outputPattern?.IsMatch(text) != false;
            var shownText = context.Target.Log.HideSecrets(text);
            var output = SimpleProbe.Excerpt(shownText, MaxExcerptLength) is { Length: > 0 } excerpt ? excerpt : "none";
            return (isMet, string.Create(CultureInfo.InvariantCulture, $"exit code {exitCode}, output {output}"));
        });
    }
}
