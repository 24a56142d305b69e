namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// The routes of one application whose requests a sweep has watched for a quiet period each, and that were over when they had responded.
/// That is only the reason to try a further sweep with one shared quiet period. Each such sweep proves for itself that this was enough.
/// </summary>
internal sealed class PromptRoutes
{
    private readonly HashSet<string> _prompt = [];
    private readonly HashSet<string> _late = [];

    public bool ContainsAll(IEnumerable<string> routes) => routes.All(route => _prompt.Contains(route) && !_late.Contains(route));

    /// <summary>Notes what a sweep with all its waits has seen.</summary>
    /// <param name="routes">The route of its request, or those of its pair.</param>
    /// <param name="hasSilenceHeld">Whether nothing has followed the responses.</param>
    public void Add(IReadOnlyList<string> routes, bool hasSilenceHeld)
    {
        if (hasSilenceHeld)
        {
            _prompt.UnionWith(routes);
        }
        else if (routes is [var only])
        {
            _late.Add(only);
        }
    }
}
