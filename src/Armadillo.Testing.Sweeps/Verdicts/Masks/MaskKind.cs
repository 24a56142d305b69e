namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// The ways in which a value is masked. The first has the server's word as evidence, and the others a difference of controls.
/// </summary>
internal enum MaskKind
{
    /// <summary>A number that a sequence has handed out during the run. It keeps which other values it equals.</summary>
    NewKey,

    /// <summary>A time. It keeps its distance from the run, to about a minute.</summary>
    Time,

    /// <summary>A word or number that no two runs share. It keeps which other values it equals.</summary>
    Identifier,

    /// <summary>The revision of a record, which its kit has recognized. It keeps which other values it equals.</summary>
    Revision,

    /// <summary>A word or number that varies and may repeat, such as a duration.</summary>
    VaryingPart,

    /// <summary>A value without a part that stays the same.</summary>
    WholeValue,

    /// <summary>A field that is not even present in every control.</summary>
    WholeField,

    /// <summary>The signature of a web token, whose claims are compared.</summary>
    Signature,

    /// <summary>The order of an array that is a set.</summary>
    Order,
}
