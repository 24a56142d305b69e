using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Tool.Errors;

/// <summary>The exit codes of <c>armadillo</c>, so that scripts can tell failures apart.</summary>
internal static class ToolExitCodes
{
    public const int Success = 0;

    /// <summary>A command could not be carried out, or servers did not stop cleanly.</summary>
    public const int Failure = 1;

    /// <summary>The configuration or a description of servers is wrong; nothing was started.</summary>
    public const int InvalidConfiguration = 3;

    /// <summary>Servers could not be started.</summary>
    public const int StartFailed = 4;

    /// <summary>A server is unhealthy.</summary>
    public const int Unhealthy = 5;

    /// <summary>Ended by Ctrl-C.</summary>
    public const int Interrupted = 130;

    /// <summary>Returns the exit code for an error that has been printed; null for a defect of this program.</summary>
    public static int? For(Exception error) => error switch
    {
        OperationCanceledException => Interrupted,
        SpecException or ConfigurationException or OptionsValidationException => InvalidConfiguration,
        TopologyStartException => StartFailed,
        ToolException toolException => toolException.ExitCode,
        WorkspaceException or HttpRequestException or IOException or UnauthorizedAccessException => Failure,
        _ => null,
    };
}

/// <summary>An error that the user can fix; the message says how.</summary>
internal sealed class ToolException(string message, int exitCode = ToolExitCodes.Failure) : Exception(message)
{
    public int ExitCode => exitCode;
}
