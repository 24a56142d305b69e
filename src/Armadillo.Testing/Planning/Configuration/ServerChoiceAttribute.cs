using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>
/// Marks a property of a spec that chooses which server runs. A source of settings that sets it removes the competing values of earlier
/// sources, so that the later choice wins.
/// </summary>
/// <param name="conflicts">The properties that cannot be combined with this one. A value from code removes configured ones too.</param>
[AttributeUsage(AttributeTargets.Property)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ServerChoiceAttribute(params string[] conflicts) : Attribute
{
    /// <summary>The properties that cannot be combined with this one.</summary>
    public IReadOnlyList<string> Conflicts { get; } = conflicts;

    /// <summary>
    /// The properties that take precedence when both are set. Code does not remove them, so that CI can still name its server.
    /// Default: none.
    /// </summary>
    public string[] YieldsTo { get; set; } = [];

    /// <summary>
    /// Whether the property is a choice only when its value is the path of a file on this machine. Otherwise it names an executable in
    /// whichever server is chosen. Default: false.
    /// </summary>
    public bool NeedsLocalFile { get; set; }
}
