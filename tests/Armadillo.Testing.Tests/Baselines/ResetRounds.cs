using System.Globalization;

namespace Armadillo.Testing.Tests.Baselines;

/// <summary>The number of random rounds in the conformance tests of the kits. TEST_RESET_ROUNDS asks for a longer run.</summary>
internal static class ResetRounds
{
    public static int Or(int usual) =>
        Environment.GetEnvironmentVariable("TEST_RESET_ROUNDS") is { } rounds ? int.Parse(rounds, CultureInfo.InvariantCulture) : usual;
}
