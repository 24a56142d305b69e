using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>The server that a <see cref="ServerProduct"/> has chosen.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ServerChoice
{
    private readonly string? _installed;
    private readonly string _description;
    private readonly string? _advice;

    /// <param name="installed">The executable that runs; null when the image does.</param>
    /// <param name="image">The image.</param>
    /// <param name="description">Names the server in the output.</param>
    /// <param name="advice">What to say when the image cannot run.</param>
    internal ServerChoice(string? installed, string image, string description, string? advice) =>
        (_installed, Image, _description, _advice) = (installed, installed is null ? image : null, description, advice);

    /// <summary>The image to run; <see langword="null"/> when the installed server fits.</summary>
    public string? Image { get; }

    /// <summary>Returns the executable of the chosen server. A path of this machine means nothing in the image, but a name does.</summary>
    /// <param name="configured">The executable that the spec names; <see langword="null"/> for none.</param>
    public string? GetExecutable(string? configured)
    {
        if (Image is null)
        {
            return _installed;
        }

        return Path.GetFileName(configured) == configured ? configured : null;
    }

    /// <summary>Returns a topology whose output and messages say what was chosen, and why.</summary>
    /// <param name="topology">The topology of the chosen server.</param>
    public TopologySpec Explain(TopologySpec topology)
    {
        ArgumentNullException.ThrowIfNull(topology);
        var instances = topology.Instances.Select(instance =>
            Image is not null && instance.Container is not null ? instance with { InstallationAdvice = _advice } : instance);
        return topology with { ServerDescription = _description, Instances = [.. instances] };
    }

    /// <summary>Does the same for an instance that only accompanies the server, such as a connection pooler.</summary>
    /// <param name="topology">The topology of the server.</param>
    /// <param name="name">The name of the instance.</param>
    public TopologySpec ExplainCompanion(TopologySpec topology, string name)
    {
        ArgumentNullException.ThrowIfNull(topology);
        var instances = topology.Instances.Select(instance =>
            instance.Name == name ? instance with { InstallationAdvice = _advice } : instance);
        return topology with { ServerDescription = $"{topology.ServerDescription} with {_description}", Instances = [.. instances] };
    }
}
