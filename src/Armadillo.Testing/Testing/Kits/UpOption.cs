using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>An option of <c>armadillo up</c> for the spec of a kit. A value that cannot be used is a <see cref="FormatException"/>, whose message says what can.</summary>
/// <typeparam name="TSpec">The kit's spec.</typeparam>
/// <param name="name">Name with its dashes, for example <c>--version</c>.</param>
/// <param name="description">Description for the help.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class UpOption<TSpec>(string name, string description)
    where TSpec : ITopologySpec
{
    internal string Name => name;

    internal string Description => description;

    /// <summary>Changes the spec; gets it and the value. Default: unchanged.</summary>
    public Func<TSpec, string, TSpec> ChangeSpec { get; init; } = static (spec, _) => spec;

    /// <summary>Changes the topology that the spec describes; gets it and the value. Default: unchanged.</summary>
    public Func<TopologySpec, string, TopologySpec> ChangeTopology { get; init; } = static (topology, _) => topology;
}
