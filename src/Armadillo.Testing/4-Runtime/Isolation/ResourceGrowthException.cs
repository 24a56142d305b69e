namespace Armadillo.Testing;

/// <summary>A server uses more after a test, or after several tests of a class, than the options allow.</summary>
public sealed class ResourceGrowthException : Exception
{
    internal ResourceGrowthException(string instance, string before, string after, string option)
        : base($"{instance} had {before} and has {after}. It keeps what it no longer needs, or the option {option} is too low.")
    {
    }
}
