using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>Collects the warnings that belong to no test.</summary>
internal sealed class RunWarnings : ConcurrentQueue<string>
{
    public AssemblyRun CreateRun() => new(static _ => { }) { Warn = Enqueue };
}
