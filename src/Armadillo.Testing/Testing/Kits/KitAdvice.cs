using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Kits;

/// <summary>What a kit recommends when its server reports an error.</summary>
/// <param name="Explain">Gets the text of a failure, and returns the advice on it; null for none.</param>
internal sealed record KitAdvice(Func<string, string?> Explain)
{
    /// <summary>Returns the first advice on an exception and on those that have caused it, if there is any.</summary>
    public static IEnumerable<string> Find(IServiceProvider services, Exception failure) => Find(services, failure.ToString());

    /// <summary>Returns the first advice on the text of a failure, if there is any.</summary>
    public static IEnumerable<string> Find(IServiceProvider services, string failure) =>
        services.GetServices<KitAdvice>().Select(advice => advice.Explain(failure)).OfType<string>().Take(1);
}

/// <summary>Finds what a kit has to say about the state of each of its servers before a test.</summary>
internal sealed record KitStateHints(Func<CancellationToken, Task<string?[]>> FindAsync);
