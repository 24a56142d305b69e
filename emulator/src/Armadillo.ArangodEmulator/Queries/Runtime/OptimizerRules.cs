using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Runtime;

/// <summary>The query option <c>optimizer.rules</c>, such as <c>["-all", "+use-indexes"]</c>.</summary>
internal sealed class OptimizerRules(AqlValue option)
{
    public bool IsOn(string rule)
    {
        var settings = option.AsArray?.Select(static item => item.AsString ?? "");
        return settings?.LastOrDefault(setting => setting.TrimStart('+', '-') == rule || setting is "all" or "+all" or "-all")
            is not ['-', ..];
    }
}
