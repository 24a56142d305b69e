namespace Armadillo.TestSupport;

/// <summary>
/// The full run tests each behaviour once. <c>./test.sh --matrix</c> repeats it for other versions, frameworks, images and seeds.
/// </summary>
public static class Matrix
{
    /// <summary>Whether this run includes the repetitions.</summary>
    public static bool IsRequested => Environment.GetEnvironmentVariable("TEST_MATRIX") is { Length: > 0 };

    /// <summary>Returns the value for this run, such as a number of seeds.</summary>
    public static T Choose<T>(T usual, T inMatrix) => IsRequested ? inMatrix : usual;
}
