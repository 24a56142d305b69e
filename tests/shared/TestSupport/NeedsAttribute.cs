namespace Armadillo.TestSupport;

/// <summary>Skips the tests of a method, class or assembly, with the reason, on a machine that lacks something.</summary>
/// <param name="prerequisites">Names of executables, or of what else <see cref="Prerequisites"/> knows.</param>
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Class | AttributeTargets.Assembly, AllowMultiple = true)]
public sealed class NeedsAttribute(params string[] prerequisites) : Attribute
{
    public IReadOnlyList<string> Prerequisites { get; } = prerequisites;

    /// <summary>On an assembly: the text that the full names of the affected test classes contain. Default: all are affected.</summary>
    public string In { get; set; } = "";
}
