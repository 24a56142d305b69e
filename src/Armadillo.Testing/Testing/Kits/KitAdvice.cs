using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Kits;

/// <summary>What a kit recommends when its server reports an error.</summary>
/// <param name="Text">A part of the server's message.</param>
/// <param name="Advice">The sentence that says what to change.</param>
internal sealed record KitAdvice(string Text, string Advice)
{
    /// <summary>Returns the advice of all kits on an exception and on those that have caused it.</summary>
    public static List<string> Find(IServiceProvider services, Exception failure)
    {
        var description = failure.ToString();
        return Find(services, text => description.Contains(text, StringComparison.Ordinal));
    }

    /// <summary>Returns the advice of all kits on the texts that have occurred.</summary>
    public static List<string> Find(IServiceProvider services, Func<string, bool> hasOccurred) =>
        [.. services.GetServices<KitAdvice>().Where(advice => hasOccurred(advice.Text)).Select(advice => advice.Advice).Distinct()];
}

/// <summary>Finds what a kit has to say about the state of each of its servers before a test.</summary>
internal sealed record KitStateHints(Func<CancellationToken, Task<string?[]>> FindAsync);
