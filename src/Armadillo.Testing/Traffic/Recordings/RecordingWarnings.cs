using System.Collections.Concurrent;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Recordings;

/// <summary>Prints each warning of one recording once.</summary>
/// <param name="warnOnce">Prints a line unless the test run has printed it; null outside a run.</param>
internal sealed class RecordingWarnings(Action<string>? warnOnce)
{
    private readonly ConcurrentDictionary<string, bool> _printed = [];

    public ICollection<string> Printed => _printed.Keys;

    public void Add(string text) => Add(text, ConsoleLine.WriteAlways);

    /// <summary>Adds a warning about something that many tests have in common, such as their driver.</summary>
    public void AddOncePerRun(string text) => Add(text, warnOnce ?? ConsoleLine.WriteAlways);

    private void Add(string text, Action<string> print)
    {
        if (_printed.TryAdd(text, true))
        {
            print($"[armadillo] warning: {text}");
        }
    }
}
