using Armadillo.Testing.Native;
using Armadillo.Testing.Plans;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.FailureData;

/// <summary>Writes client commands for the shell of this system. Their passwords are in private files until it is disposed.</summary>
/// <param name="directory">Where the files are created.</param>
internal sealed class ConnectCommandLines(string directory) : IDisposable
{
    private readonly List<string> _files = [];

    public async Task<string> WriteAsync(ConnectCommand command)
    {
        var call = HostPlatform.IsWindows
            ? PowerShellText.Call(command.Executable, command.Arguments)
            : string.Join(' ', command.Arguments.Prepend(command.Executable).Select(ShellText.Quote));
        if (command.Password is not (var variable, { Length: > 0 } password))
        {
            return call;
        }

        var file = Path.Combine(directory, $"login-{Path.GetFileNameWithoutExtension(Path.GetRandomFileName())}");
        _files.Add(file);
        await PrivateFile.WriteAsync(file, password, CancellationToken.None).ConfigureAwait(false);
        return HostPlatform.IsWindows
            ? $"$env:{variable} = Get-Content -Raw -Encoding UTF8 {PowerShellText.Quote(file)}; {call}"
            : $"{variable}=\"$(cat {ShellText.Quote(file)})\" {call}";
    }

    public void Dispose() => _files.ForEach(File.Delete);
}
