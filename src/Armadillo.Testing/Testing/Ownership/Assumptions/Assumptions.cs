using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Ownership;

/// <summary>What the library assumes about code that declares nothing. This class assumes nothing; the inference overrides it.</summary>
internal class Assumptions
{
    public static Assumptions None { get; } = new();

    /// <summary>What applies unless the setting turns it off.</summary>
    public static Assumptions Default { get; } = typeof(Assumptions).Assembly.GetCustomAttribute<AssumptionsAttribute>()?.Create() ?? None;

    /// <summary>Whether the calling code fills a static field, or a cache or lazy value that may be in one.</summary>
    public virtual bool MayBeInitializing => false;

    /// <summary>Implements <see cref="TestOptions.BaselineAfterStartup"/>; null when that is not available.</summary>
    public virtual Func<TopologyBaseline, IStartupPolicy>? CreateStartupPolicy => null;

    public static Assumptions For(TestOptions options) => options.Inference == InferenceMode.Off ? None : Default;

    /// <summary>Returns the static constructor or the factory of a static lazy value that is calling; null when there is none.</summary>
    public virtual SharedInitialization? FindInitialization() => null;

    public virtual PreparationRecorder CreatePreparationRecorder() => new();

    public virtual RunObserver Observe(AssemblyRun run) => new();
}

/// <summary>Code that fills a static field. It runs once, for whichever test or class comes first.</summary>
/// <param name="Owner">The class that declares the code.</param>
/// <param name="IsAsynchronous">Whether it goes on after it has returned, as in a <c>Lazy&lt;Task&gt;</c>.</param>
internal sealed record SharedInitialization(Type Owner, bool IsAsynchronous);

/// <summary>Registers the inference, to which nothing else refers.</summary>
/// <param name="type">A class that is derived from <see cref="Assumptions"/>.</param>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class AssumptionsAttribute(Type type) : Attribute
{
    public Type Type => type;

    public Assumptions Create() => (Assumptions)Activator.CreateInstance(type)!;
}
