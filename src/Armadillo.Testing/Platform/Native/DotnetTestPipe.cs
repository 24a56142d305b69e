using System.IO.Pipes;
using System.Text;

namespace Armadillo.Testing.Native;

/// <summary>
/// Sends a line to <c>dotnet test</c> of SDK 10 under Microsoft.Testing.Platform. That command drops the output of a passing run and has no
/// message for a warning, but it lists artifacts with a free text. The platform's API offers that text only together with a further test.
/// </summary>
/// <remarks>See https://github.com/microsoft/testfx/blob/main/docs/mstest-runner-protocol/004-protocol-dotnet-test-pipe.md.</remarks>
internal static class DotnetTestPipe
{
    /// <summary>Set by Console.targets.</summary>
    private const string SdkVersionOption = "Armadillo.Testing.SdkVersion";

    private const int FileArtifactMessages = 7;
    private const ushort ExecutionIdField = 1;
    private const ushort ArtifactsField = 3;
    private const ushort FullPathField = 1;
    private const ushort TestDisplayNameField = 5;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    private static Connection? _connection;
    private static bool _hasFailed;

    /// <summary>Sends the line. Calls must not overlap.</summary>
    /// <returns>False when no such command runs this process.</returns>
    public static bool TryWrite(string line)
    {
        if (_hasFailed)
        {
            return false;
        }

        try
        {
            _connection ??= Connect();
            if (_connection is not var (pipe, executionId))
            {
                return false;
            }

            // The command appends a quote, which must not become a part of a CI service's command or of a report's last line.
            pipe.Write(CreateRequest(executionId, line.Contains('\n') ? line + Environment.NewLine : line));
            using var response = new BinaryReader(pipe, Encoding.UTF8, leaveOpen: true);
            _ = response.ReadBytes(response.ReadInt32());
            return true;
        }
        catch (Exception)
        {
            // Each system has its own exceptions for this, and none of them may fail the caller.
            _hasFailed = true;
            return false;
        }
    }

    private static Connection? Connect()
    {
        var name = Environment.GetCommandLineArgs().SkipWhile(argument => argument != "--dotnet-test-pipe").ElementAtOrDefault(1);
        var executionId = Environment.GetEnvironmentVariable("TESTINGPLATFORM_DOTNETTEST_EXECUTIONID");
        if (name is null || executionId is null || !IsSdk10())
        {
            return null;
        }

        var pipe = new NamedPipeClientStream(".", name, PipeDirection.InOut, PipeOptions.CurrentUserOnly);
        pipe.Connect(ConnectTimeout);
        return new Connection(pipe, executionId);
    }

    /// <summary>Later versions show the standard output, and might end the run at a request that they do not expect.</summary>
    private static bool IsSdk10() =>
        AppContext.GetData(SdkVersionOption) is string version && version.StartsWith("10.", StringComparison.Ordinal);

    private static byte[] CreateRequest(string executionId, string text)
    {
        // The path is required. This one tells the projects of a solution apart.
        var path = Encoding.UTF8.GetBytes(AppDomain.CurrentDomain.FriendlyName);
        var artifact = Serialize((FullPathField, path), (TestDisplayNameField, Encoding.UTF8.GetBytes(text)));
        byte[] artifacts = [.. BitConverter.GetBytes(1), .. artifact];
        var body = Serialize((ExecutionIdField, Encoding.UTF8.GetBytes(executionId)), (ArtifactsField, artifacts));
        return [.. BitConverter.GetBytes(sizeof(int) + body.Length), .. BitConverter.GetBytes(FileArtifactMessages), .. body];
    }

    private static byte[] Serialize(params (ushort Id, byte[] Value)[] fields)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write((ushort)fields.Length);
        foreach (var (id, value) in fields)
        {
            writer.Write(id);
            writer.Write(value.Length);
            writer.Write(value);
        }

        return bytes.ToArray();
    }

    private sealed record Connection(NamedPipeClientStream Pipe, string ExecutionId);
}
