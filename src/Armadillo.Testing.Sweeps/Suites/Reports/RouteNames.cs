using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Reads the name of a route: a method, a pattern, and any variants in brackets, as in <c>POST /orders [v2]</c>.</summary>
internal static partial class RouteNames
{
    public const string PairSeparator = " + ";

    private const string AnyMethod = "*";

    /// <summary>Returns the name of a route or a pair without its variants.</summary>
    public static string RemoveVariants(string name) => Variants().Replace(name, "");

    /// <summary>Returns whether the requests of a route reach a handler that an application has declared.</summary>
    public static bool Reaches(string route, string declared)
    {
        var (called, handler) = (Parts().Match(route).Groups, Parts().Match(declared).Groups);
        var hasMethod = handler["method"].Value == AnyMethod || handler["method"].Value == called["method"].Value;
        var hasMutation = !handler["fields"].Success || called["fields"].Value.Split(' ').Contains(handler["fields"].Value);
        return route == declared || (hasMethod && handler["endpoint"].Value == called["endpoint"].Value && hasMutation);
    }

    /// <summary>Returns the endpoint of a GraphQL mutation, with another variant in the place of the mutation.</summary>
    public static string ReplaceMutation(string route, string variant)
    {
        var parts = Parts().Match(route).Groups;
        return $"{parts["method"].Value} {parts["endpoint"].Value} [{variant}]";
    }

    [GeneratedRegex(@"( \[[^\[\]]*\])+(?= \+ |\z)", RegexOptions.ExplicitCapture)]
    private static partial Regex Variants();

    [GeneratedRegex(
        @"\A(?<method>\S*) (?<endpoint>.*?)( \[mutation (?<fields>[^\[\]]*)\])?\z", RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex Parts();
}
