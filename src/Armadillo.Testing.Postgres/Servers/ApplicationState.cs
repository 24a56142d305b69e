namespace Armadillo.Testing.Postgres;

/// <summary>The state of an application.</summary>
public enum ApplicationState
{
    /// <summary>The application was never started.</summary>
    NeverStarted,

    /// <summary>The application is running.</summary>
    Running,

    /// <summary>The application was stopped.</summary>
    Stopped,

    /// <summary>The application exited unexpectedly.</summary>
    Crashed,

    /// <summary>The application is running, but its health checks fail.</summary>
    Unhealthy,
}
