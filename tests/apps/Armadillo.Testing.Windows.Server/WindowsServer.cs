using System.Diagnostics;
using System.Security.Principal;

namespace Armadillo.Testing.Windows.Server;

/// <summary>The web application that the scenarios for Windows start.</summary>
public sealed class WindowsServer
{
    private static int Main(string[] args)
    {
        switch (args)
        {
            case ["wait"]:
                Console.WriteLine("waiting");
                Thread.Sleep(Timeout.Infinite);
                return 0;
            case ["exit", var code]:
                return Convert.ToInt32(code, 16);
            case ["throw"]:
                Throw(depth: 80);
                return 0;
            case ["privileges"] when OperatingSystem.IsWindows():
                var isAdministrator = new WindowsPrincipal(WindowsIdentity.GetCurrent()).IsInRole(WindowsBuiltInRole.Administrator);
                Console.WriteLine($"administrator: {isAdministrator}");
                Thread.Sleep(Timeout.Infinite);
                return 0;
            default:
                Serve(args);
                return 0;
        }
    }

    private static void Serve(string[] args)
    {
        var app = WebApplication.CreateSlimBuilder().Build();
        app.MapGet("/", context => context.Response.WriteAsync("ok"));
        app.MapGet("/arguments", context => context.Response.WriteAsync(string.Join('\n', args)));
        app.MapGet("/child", context => context.Response.WriteAsync($"{StartChild()}"));
        app.MapGet("/log-error", _ => Console.Error.WriteLineAsync("an error"));
        app.MapGet("/log-key", async _ => Console.WriteLine($"the key is {await File.ReadAllTextAsync("key")}"));
        app.Lifetime.ApplicationStopping.Register(() => Console.WriteLine("the shutdown handler has run"));
        app.Run();
    }

    private static int StartChild()
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!, [typeof(WindowsServer).Assembly.Location, "wait"])
        {
            RedirectStandardOutput = true,
            CreateNoWindow = true,
        };
        using var child = Process.Start(start)!;
        child.StandardOutput.ReadLine();
        return child.Id;
    }

    private static int Throw(int depth) => depth == 0 ? throw new InvalidOperationException("The till is empty.") : Throw(depth - 1) + 1;
}
