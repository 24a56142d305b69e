using System.Globalization;

namespace Armadillo.Testing.Tests.Baselines;

/// <summary>The number of random rounds in the conformance tests of the kits. TEST_RESET_ROUNDS asks for a longer run.</summary>
internal static class ResetRounds
{
    public static int Or(int usual) =>
        Math.Max(usual, int.Parse(Environment.GetEnvironmentVariable("TEST_RESET_ROUNDS") ?? "0", CultureInfo.InvariantCulture));
}
