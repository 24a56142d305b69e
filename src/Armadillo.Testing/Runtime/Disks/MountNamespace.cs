using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;
using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Disks;

/// <summary>
/// A mount namespace that only file descriptors of this process keep alive, so that its mounts cannot outlive the test host and its
/// servers. For an ordinary user it belongs to a user namespace in which that user is root.
/// </summary>
internal sealed class MountNamespace : IDisposable
{
    private readonly SafeFileHandle _mounts;
    private readonly SafeFileHandle _root;
    private readonly SafeFileHandle? _users;
    private readonly string _unshare;
    private readonly string _nsenter;

    [SupportedOSPlatform("linux")]
    private MountNamespace(int pid, string unshare, string nsenter)
    {
        (_unshare, _nsenter) = (unshare, nsenter);
        _mounts = Open(pid, "ns/mnt");
        _root = Open(pid, "root");
        _users = Environment.IsPrivilegedProcess ? null : Open(pid, "ns/user");
    }

    /// <summary>Arguments of nsenter, up to the command.</summary>
    private string[] EnterArguments => _users is null
        ? [$"--mount={GetPath(_mounts)}", "--"]
        : [$"--user={GetPath(_users)}", "--preserve-credentials", $"--mount={GetPath(_mounts)}", "--"];

    /// <exception cref="IOException">The system does not allow it, or an executable is missing.</exception>
    [SupportedOSPlatform("linux")]
    public static async Task<MountNamespace> CreateAsync(CancellationToken cancellationToken)
    {
        var (unshare, nsenter) = (Find("unshare"), Find("nsenter"));

        // Root gets no user namespace, in which a server could not change to another user.
        string[] user = Environment.IsPrivilegedProcess ? [] : ["--user", "--map-root-user"];

        // The shell ends with its standard input, at the latest with this process.
        using var process = Start(unshare, [.. user, "--mount", "--propagation=slave", "--", "/bin/sh", "-c", "echo; read -r _"]);
        try
        {
            return await process.StandardOutput.ReadLineAsync(cancellationToken).ConfigureAwait(false) is null
                ? throw new IOException((await process.StandardError.ReadToEndAsync(cancellationToken).ConfigureAwait(false)).Trim())
                : new MountNamespace(process.Id, unshare, nsenter);
        }
        finally
        {
            process.StandardInput.Close();
            await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the path by which processes outside reach a file of the namespace.</summary>
    /// <param name="path">A full path without symbolic links, which would lead out of the namespace again.</param>
    public string GetOutsidePath(string path) => GetPath(_root) + path;

    /// <summary>Runs a command in the namespace, with the right to mount.</summary>
    /// <returns>Its standard output.</returns>
    /// <exception cref="IOException">It failed.</exception>
    public async Task<string> RunAsync(IReadOnlyList<string> command, CancellationToken cancellationToken)
    {
        using var process = Start(_nsenter, [.. EnterArguments, .. command]);
        try
        {
            var output = process.StandardOutput.ReadToEndAsync(cancellationToken);
            var error = await process.StandardError.ReadToEndAsync(cancellationToken).ConfigureAwait(false);
            await process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
            return process.ExitCode == 0
                ? await output.ConfigureAwait(false)
                : throw new IOException($"{Path.GetFileName(command[0])} failed: {error.Trim().ReplaceLineEndings(" ")}");
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns the same launch inside the namespace. The process keeps its pid and its user, and gains no capabilities.</summary>
    [SupportedOSPlatform("linux")]
    public ProcessLaunch Wrap(ProcessLaunch launch) => launch with
    {
        FileName = _nsenter,
        Arguments =
        [
            .. EnterArguments, .. AsCurrentUser(Path.GetFullPath(launch.WorkingDirectory)),
            ProgramFile.Resolve(launch), .. launch.Arguments,
        ],
    };

    /// <summary>Returns the start of a command that gives up the right to mount. Entering has also reset the working directory.</summary>
    [SupportedOSPlatform("linux")]
    public string[] AsCurrentUser(string workingDirectory)
    {
        string[] user = _users is null
            ? []
            : ["--user", FormatOption("map-user", Posix.GetEffectiveUserId()), FormatOption("map-group", Posix.GetEffectiveGroupId())];
        return [_unshare, .. user, $"--wd={workingDirectory}", "--"];
    }

    public void Dispose()
    {
        _root.Dispose();
        _mounts.Dispose();
        _users?.Dispose();
    }

    private static string FormatOption(string name, uint id) => string.Create(CultureInfo.InvariantCulture, $"--{name}={id}");

    [SupportedOSPlatform("linux")]
    private static string Find(string name) =>
        ExecChain.FindUnlessBusyBox(name) ?? throw new IOException($"{name} of util-linux is not on PATH");

    private static string GetPath(SafeFileHandle file) =>
        string.Create(CultureInfo.InvariantCulture, $"/proc/{Environment.ProcessId}/fd/{file.DangerousGetHandle()}");

    /// <summary>.NET does not open directories.</summary>
    [SupportedOSPlatform("linux")]
    private static unsafe SafeFileHandle Open(int pid, string name)
    {
        var path = string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/{name}");
        fixed (byte* bytes = Encoding.UTF8.GetBytes(path + '\0'))
        {
            var descriptor = LibC.Open(bytes, LibC.OpenReadOnly | LibC.OpenCloseOnExec, 0);
            return descriptor >= 0
                ? new SafeFileHandle(descriptor, ownsHandle: true)
                : throw new IOException($"'{path}' could not be opened: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    private static Process Start(string program, IReadOnlyList<string> arguments)
    {
        try
        {
            return Process.Start(new ProcessStartInfo(program, arguments)
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            throw new IOException(e.Message, e);
        }
    }
}
