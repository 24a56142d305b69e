using System.Globalization;
using Armadillo.Testing.Stacks;

namespace Armadillo.Testing.Diagnostics;

/// <summary>An error that a sanitizer or valgrind found in a server.</summary>
public sealed record SanitizerReport
{
    /// <summary>The tool that found the error, for example <c>AddressSanitizer</c>.</summary>
    public required string Tool { get; init; }

    /// <summary>The kind of error, for example <c>double-free</c> or <c>data race</c>.</summary>
    public required string Kind { get; init; }

    /// <summary>The thread as the tool names it, or <see langword="null"/> when it does not.</summary>
    public string? Thread { get; init; }

    /// <summary>The calls that led to the error, innermost first.</summary>
    public required IReadOnlyList<StackFrame> Frames { get; init; }

    /// <summary>The report as the tool wrote it, truncated to 64 000 characters.</summary>
    public required string Text { get; init; }

    /// <summary>How often the same error was reported.</summary>
    public int Count { get; init; } = 1;

    /// <summary>The name of the instance.</summary>
    public string? Instance { get; init; }

    /// <summary>The test that was running.</summary>
    public string? Test { get; init; }

    /// <summary>The innermost call of the executable itself.</summary>
    public StackFrame? UserCodeFrame => StackFrames.FindUserCode(Frames);

    /// <inheritdoc/>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Tool}: {Kind}{(UserCodeFrame is { } frame ? $" in {frame}" : "")}{(Thread is null ? "" : $", {Thread}")}{(Count > 1 ? $" ({Count} times)" : "")}");
}

/// <summary>The exception that is thrown when a sanitizer found errors in servers while a test ran.</summary>
public sealed class SanitizerException : Exception
{
    /// <summary>Creates the exception for the reports.</summary>
    public SanitizerException(IReadOnlyList<SanitizerReport> reports)
        : base(string.Join(Environment.NewLine, (reports ?? throw new ArgumentNullException(nameof(reports))).Select(report => $"{report.Instance}: {report}{(report.Test is null ? "" : $", during {report.Test}")}"))) => Reports = reports;

    /// <summary>The errors, each listed once.</summary>
    public IReadOnlyList<SanitizerReport> Reports { get; }
}
