namespace Armadillo.Testing.Diagnostics;

/// <summary>
/// The exception that is thrown when a server's resource usage grows more during a test or a class than the options allow.
/// </summary>
public sealed class ResourceGrowthException : Exception
{
    internal ResourceGrowthException(string instance, string before, string after, string option)
        : base($"{instance} had {before} and has {after}. It keeps what it no longer needs, or the option {option} is too low.")
    {
    }
}
