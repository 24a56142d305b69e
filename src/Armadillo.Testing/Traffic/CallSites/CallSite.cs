using System.Globalization;
using System.Reflection;
using Armadillo.Testing.ContinuousIntegration;

namespace Armadillo.Testing.CallSites;

/// <summary>Where the application's own code was when it sent a request.</summary>
/// <param name="Sender">The line that has called the driver or the mapper; the handler's when only that is known.</param>
/// <param name="Handler">The line of the handler that has led there; null when that is the same line, or is not known.</param>
internal sealed record CallSite(SourceLocation Sender, SourceLocation? Handler = null)
{
    /// <summary>The method that contains <see cref="Sender"/>.</summary>
    public MethodBase? Method { get; init; }

    /// <summary>The line at which a reader looks first. A repository sends the statements of many handlers.</summary>
    public SourceLocation Main => Handler ?? Sender;

    /// <summary>For example <c>Votes.cs:41</c>, or <c>Votes.cs:41 › Scores.cs:12</c> behind a repository.</summary>
    public string Label => Handler is null ? GetLabel(Sender) : $"{GetLabel(Handler)} › {GetLabel(Sender)}";

    /// <summary>Symbols have the separators of the system that has built them.</summary>
    private static string GetLabel(SourceLocation location) =>
        string.Create(CultureInfo.InvariantCulture, $"{location.File[(location.File.LastIndexOfAny(['/', '\\']) + 1)..]}:{location.Line}");
}
