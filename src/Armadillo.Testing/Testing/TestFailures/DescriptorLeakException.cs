namespace Armadillo.Testing.Diagnostics;

/// <summary>The exception that is thrown when a server has more open file descriptors after a test than the options allow.</summary>
public sealed class DescriptorLeakException : Exception
{
    internal DescriptorLeakException(string instance, int before, int after)
        : base($"{instance} had {before} open descriptors before the test and has {after} after it. It keeps files or connections that it no longer needs, or the option MaxNewDescriptors is too low.")
    {
    }
}
