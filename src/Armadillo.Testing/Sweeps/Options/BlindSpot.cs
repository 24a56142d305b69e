namespace Armadillo.Testing.FailurePoints;

/// <summary>Something that the actions of a sweep write, send or return, and that it could not compare.</summary>
/// <param name="Subject">The field, header, table or effect, such as <c>wallets.cents</c> or <c>CREATE SCHEMA</c>.</param>
/// <param name="Description">What was not compared, and why.</param>
/// <param name="Remedy">How the test can remove it.</param>
public sealed record BlindSpot(string Subject, string Description, string Remedy);
