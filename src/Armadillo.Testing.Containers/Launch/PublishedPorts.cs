using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Time;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>Finds the ports that the engine has chosen. Docker Desktop may report them only after the start (moby/moby#42860).</summary>
internal static class PublishedPorts
{
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Returns the published port for each planned TCP port; none if the container has exited, which its exit explains.</summary>
    /// <param name="inspectAsync">Describes the started container that publishes them.</param>
    /// <param name="launch">The launch that needs them.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="ProcessLaunchException">The engine does not publish one of them.</exception>
    internal static async Task<List<(int Planned, int Published)>> WaitAsync(
        Func<Task<ContainerInspectResponse>> inspectAsync, ProcessLaunch launch, TimeProvider time)
    {
        var ports = launch.Container!.Ports.Where(port => !port.IsUdp).ToList();
        var deadline = Deadline.After(ReportTimeout, Deadline.GetClock(time));
        var schedule = default(PollSchedule);
        while (true)
        {
            var container = await inspectAsync().ConfigureAwait(false);
            var missing = ports.FindAll(port => Find(container, port) is null).ConvertAll(ContainerParameters.ToEnginePort);
            if (missing.Count == 0)
            {
                return ports.ConvertAll(port => (port.HostPort, Find(container, port)!.Value));
            }

            if (missing.Exists(port => container.HostConfig?.PortBindings?.ContainsKey(port) is not true))
            {
                const string Remedy = "A server that joins a running topology needs ContainerNetwork.Topology here.";
                throw LaunchErrors.Create(launch, $"the engine has not published its port. {Remedy}");
            }

            if (container.State is { Running: false })
            {
                return [];
            }

            if (deadline.HasPassed)
            {
                throw LaunchErrors.Create(launch, $"the engine does not report where it has published {missing[0]}. Restart it.");
            }

            await Task.Delay(schedule.Next(), Deadline.GetClock(time)).ConfigureAwait(false);
        }
    }

    private static int? Find(ContainerInspectResponse container, PublishedPort port)
    {
        if (container.NetworkSettings?.Ports?.TryGetValue(ContainerParameters.ToEnginePort(port), out var bindings) is true
            && bindings is [var binding, ..] && int.TryParse(binding.HostPort, CultureInfo.InvariantCulture, out var number) && number > 0)
        {
            return number;
        }

        return null;
    }
}
