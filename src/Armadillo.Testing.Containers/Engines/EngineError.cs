using System.Text.Json;
using System.Text.Json.Nodes;
using Docker.DotNet;

namespace Armadillo.Testing.Containers.Engines;

/// <summary>Reads the errors of failed requests to the engine.</summary>
internal static class EngineError
{
    /// <summary>Whether the engine refused, or did not answer.</summary>
    internal static bool IsEngineError(Exception exception) =>
        exception is DockerApiException or HttpRequestException or IOException or TimeoutException or System.Net.Sockets.SocketException;

    /// <summary>Returns what to do about an engine that tells its version and answers nothing else.</summary>
    /// <param name="version">For example <c>20.10.24+dfsg1</c>.</param>
    internal static string ExplainHang(string version) =>
        Version.TryParse(version.Split('+', '-')[0], out var number) && number is { Major: 20, Minor: 10, Build: < 27 }
            ? $"Docker {number} can lock up when containers end at the same moment (moby/moby#46661). "
                + "Restart it, and upgrade to 20.10.27 or later."
            : "It runs, but hangs or is overloaded. Restart it.";

    /// <summary>Returns the engine's error message.</summary>
    internal static string Describe(Exception exception)
    {
        if (exception is not DockerApiException { ResponseBody: { Length: > 0 } body })
        {
            return exception.Message.TrimEnd('.');
        }

        try
        {
            return ((string?)JsonNode.Parse(body)?["message"] ?? body).Trim().TrimEnd('.');
        }
        catch (JsonException)
        {
            return body.Trim();
        }
    }
}
