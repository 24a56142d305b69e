using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Inference;
using Armadillo.Testing.Ownership;
using Armadillo.Testing.TestBeds;

[assembly: Assumptions(typeof(CodeInference))]

namespace Armadillo.Testing.Inference;

/// <summary>
/// Guesses from compiled code, fields and stacks what a suite shares. It exists for suites that were written without declarations, and is
/// frozen: a spelling that it does not know gets a declaration, and no further rule.
/// </summary>
internal sealed class CodeInference : Assumptions
{
    public override bool MayBeInitializing => InitializerSearch.MayBeRunning;

    public override Func<TopologyBaseline, IStartupPolicy> CreateStartupPolicy => static baseline => new StartupBaseline(baseline);

    public override SharedInitialization? FindInitialization() => InitializerSearch.Find();

    public override PreparationRecorder CreatePreparationRecorder() => new FieldCopier();

    public override RunObserver Observe(AssemblyRun run) => new RunInference(run);
}
