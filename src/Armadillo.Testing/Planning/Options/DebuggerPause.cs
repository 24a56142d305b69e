namespace Armadillo.Testing;

/// <summary>When the start of a topology waits for a debugger.</summary>
public enum DebuggerPause
{
    /// <summary>The start never waits.</summary>
    Never,

    /// <summary>Each server waits before its first instruction.</summary>
    BeforeStart,

    /// <summary>The topology waits when all servers are ready, before the first test.</summary>
    AfterStart,
}
