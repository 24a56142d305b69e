namespace Armadillo.Testing;

/// <summary>The JSON file, the variables or a given configuration contain invalid settings. All problems are listed.</summary>
/// <param name="problems">At least one problem.</param>
public sealed class ConfigurationException(IReadOnlyList<string> problems) : Exception(SpecException.Compose("The configuration", problems))
{
    /// <summary>Each problem with its key or variable, its value and the fix.</summary>
    public IReadOnlyList<string> Problems { get; } = problems;
}
