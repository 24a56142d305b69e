using Armadillo.Testing.Hints;

namespace Armadillo.Testing.TestLifetime;

/// <summary>The set-ups around a test, as its steps see them.</summary>
internal interface ITestSetUps
{
    /// <summary>The set-ups as owners of failure points, outermost first.</summary>
    IReadOnlyList<object> Owners { get; }

    /// <summary>Returns the step that checks which of their data the test starts with.</summary>
    TestStep CreateDataCheck(TopologyLease lease);

    /// <summary>Returns the step that checks, after the reset, whether the test has used an application without its startup data.</summary>
    TestStep CreateStartupCheck(TopologyLease lease);

    /// <summary>Returns the step that checks whether the test uses servers that it has not declared.</summary>
    TestStep CreateAddressCheck(TopologyLease lease);

    /// <summary>Returns the hint for a failed test that lacks the work of another set-up; null for any other.</summary>
    Hint? Explain(TopologyLease lease, HintEvidence evidence);

    /// <summary>Returns the names of those whose failure points were set on servers that have been replaced.</summary>
    IEnumerable<string> ListWithLostPoints(TopologyLease lease);

    /// <summary>Returns whether the test has had a fixture from its start.</summary>
    bool HasFixture(object fixture);
}
