using System.Globalization;
using System.Runtime.Versioning;
using Armadillo.Testing.Guardian;
using Armadillo.Testing.Native;

[assembly: SupportedOSPlatform("linux")]

// On Windows job objects own the servers, and this program only sends Ctrl+C: armadillo-guardian <pid of the server>
if (HostPlatform.IsWindows)
{
    return WindowsConsole.Interrupt(int.Parse(args[0], CultureInfo.InvariantCulture));
}

// Started as: armadillo-guardian <pid of the host> <start time of the host>
var hostPid = int.Parse(args[0], CultureInfo.InvariantCulture);
var hostStart = long.Parse(args[1], CultureInfo.InvariantCulture);

ProcessIsolation.Enter();
var channel = new HostChannel();
var servers = new ServerTable(channel);
var containers = new ContainerCleaner();
var reaper = new Reaper(servers);
reaper.Start();
channel.SendReady();

// The main thread launches and never ends before the process does: a parent death signal is bound to the thread that
// started the child, not to the process.
var nextHost = new NextHost(channel, servers);
var dispatcher = new CommandDispatcher(channel, servers, containers, nextHost);
var host = new HostWatch(hostPid, hostStart);
dispatcher.Serve(host);
while (nextHost.Wait() is { } successor)
{
    host.Dispose();
    host = successor;
    dispatcher.Serve(host);
}

// The host is gone, or has closed its side to end the guardian. Either way, everything must be deleted.
var deletions = containers.DeleteAll(hasHostDied: () => !host.IsHostRunning && !nextHost.IsExpected);

// The timeout is for processes stuck in the kernel; nothing else survives SIGKILL.
Descendants.KillAll(servers, TimeSpan.FromSeconds(8));
reaper.ReapAllEnded();
deletions.ForEach(static deletion => deletion.Join(ContainerCleaner.Timeout));
nextHost.CleanUp();
return 0;
