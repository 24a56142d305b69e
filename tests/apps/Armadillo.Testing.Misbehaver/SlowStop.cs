using System.Runtime.InteropServices;

namespace Armadillo.Testing.Misbehaver;

internal static class SlowStop
{
    private static PosixSignalRegistration? s_registration;

    /// <summary>Handles SIGTERM by exiting with code 0 after the given time.</summary>
    internal static void After(int milliseconds) => s_registration = PosixSignalRegistration.Create(PosixSignal.SIGTERM, context =>
    {
        context.Cancel = true;
        Output.WriteLine("stopping");
        new ManualResetEventSlim().Wait(milliseconds);
        Native.Exit(0);
    });
}
