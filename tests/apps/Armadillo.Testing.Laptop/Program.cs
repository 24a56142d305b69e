// Runs a command as on a laptop with Docker Desktop. It has its own network, processes and temporary files, and no installed server. Of the
// private engine, it reaches only the API and the published ports. Needs root. Usage: laptop COMMAND [ARGUMENT...]
using System.Diagnostics;
using Armadillo.Testing.Laptop;

if (args.Length == 0 || Environment.GetEnvironmentVariable("DOCKER_HOST") is not { } engine)
{
    await Console.Error.WriteLineAsync("Usage: laptop COMMAND [ARGUMENT...], after eval \"$(scripts/container-engine.sh start)\"");
    return 64;
}

// The path of a socket has 107 characters at most.
var home = Directory.CreateTempSubdirectory("laptop").FullName;
try
{
    var engineSocket = new Uri(engine).LocalPath;
    using var desktop = new DesktopProxy(Path.Combine(home, "docker.sock"), engineSocket);
    string[] namespaces = ["--net", "--mount", "--pid", "--uts", "--fork", "--kill-child", "--mount-proc"];
    string[] script = ["bash", Path.Combine(AppContext.BaseDirectory, "enter.sh"), home, Path.GetDirectoryName(engineSocket)!];
    using var laptop = Process.Start("unshare", [.. namespaces, .. script, .. args]);
    _ = desktop.ServeAsync(laptop.Id);
    await laptop.WaitForExitAsync();
    return laptop.ExitCode;
}
finally
{
    Directory.Delete(home, recursive: true);
}
