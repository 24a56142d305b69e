using System.Diagnostics;
using Armadillo.Testing.CallSites;
using Armadillo.Testing.ContinuousIntegration;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>The exception behind the server error that a copy of a request has got.</summary>
/// <param name="Lines">Its type and message, its line, and its innermost cause. They have no known secret.</param>
/// <param name="Location">The top frame of the application; null when it has none.</param>
internal sealed record ServerException(IReadOnlyList<string> Lines, SourceLocation? Location)
{
    private const int MaxMessageLength = 240;

    private static readonly AssemblyOwners _owners = new();

    /// <param name="outcome">What the caller was told.</param>
    /// <param name="caller">Names the caller in a sentence.</param>
    /// <param name="mask">Hides secrets.</param>
    /// <returns>Null when no exception is known.</returns>
    public static ServerException? Find(ActionOutcome? outcome, string caller, SecretMask mask)
    {
        if (outcome?.Value is not HttpResponseMessage response)
        {
            return null;
        }

        // Libraries throw and catch exceptions of their own, which the application never sees.
        var (unhandled, thrown) = ResponseExceptions.Get(response);
        var seen = Array.FindAll(thrown, exception => ListFrames(exception).Any(IsOfApplication));
        unhandled ??= Array.FindLast(seen, HasLeftHandler);
        if ((unhandled ?? seen.LastOrDefault()) is not { } shown)
        {
            return null;
        }

        // Nothing proves that an exception which the handler has caught is the cause, so the text claims no more than is known.
        var introduction = unhandled is null ? "The last exception that was caught before" : "The exception behind";
        List<string> lines = [$"{introduction} the {outcome.Status} of {caller}:", $"  {Describe(shown, mask)}"];
        var location = FindLocation(shown);
        if (location is not null)
        {
            lines.Add($"  at {new CallSite(location).Label}");
        }

        if (shown.GetBaseException() is var cause && cause != shown)
        {
            lines.Add($"  caused by {Describe(cause, mask)}");
        }

        return new ServerException(lines, location);
    }

    private static System.Diagnostics.StackFrame[] ListFrames(Exception exception, bool needsLines = false) =>
        new StackTrace(exception, needsLines).GetFrames();

    private static bool IsOfApplication(System.Diagnostics.StackFrame frame) =>
        frame.GetMethod() is { } method && _owners.Get(method.Module.Assembly) == AssemblyOwner.Application;

    /// <summary>A trace ends at the frame that has caught its exception.</summary>
    private static bool HasLeftHandler(Exception exception) => ListFrames(exception).SkipWhile(frame => !IsOfApplication(frame))
        .Any(frame => frame.GetMethod()?.DeclaringType?.Namespace?.StartsWith("Microsoft.AspNetCore.", StringComparison.Ordinal) == true);

    private static SourceLocation? FindLocation(Exception exception)
    {
        var top = Array.Find(ListFrames(exception, needsLines: true), frame => IsOfApplication(frame) && frame.GetFileLineNumber() > 0);
        return top?.GetFileName() is { } file ? new SourceLocation(file, top.GetFileLineNumber()) : null;
    }

    private static string Describe(Exception exception, SecretMask mask)
    {
        var words = PossibleSecrets.Hide("", mask.Apply(exception.Message)).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        return $"{exception.GetType().Name}: {mask.Shorten(string.Join(' ', words), MaxMessageLength)}";
    }
}
