namespace Armadillo.Testing.Baselines;

/// <summary>What messages recommend for an application that migrates or seeds when a test starts it.</summary>
internal static class StartupAdvice
{
    /// <summary>The line to add to the fixture.</summary>
    public const string Line = "BaselineApplication = db => new YourFactory(db.ConnectionString)";

    public const string Hint = $"If it migrates at startup, set {Line} on the fixture.";

    public const string Replacement = $"Replace {nameof(TestOptions.BaselineAfterStartup)} with {Line} on the fixture.";

    /// <summary>Creates the exception for a test that has failed on a shared application whose startup seemed to write nothing.</summary>
    public static InvalidOperationException SuspectLateStartup() =>
        new($"This test may have failed because {nameof(TestOptions.BaselineAfterStartup)} does not keep what an application writes "
            + $"after its hosted services have started, as in ApplicationStarted. {Replacement}");

    /// <summary>Creates the exception for a test whose data the option cannot make right.</summary>
    public static InvalidOperationException Refuse(string cause) =>
        new($"{nameof(TestOptions.BaselineAfterStartup)} cannot give this test the right data, because {cause}. {Replacement}");

    /// <summary>
    /// Creates the exception for a test that has failed without an application of its own, and may rely on an earlier one.
    /// </summary>
    public static InvalidOperationException SuspectMissingStartup() =>
        new($"This test may have failed because {nameof(TestOptions.BaselineAfterStartup)} has not kept what an application wrote in an "
            + $"earlier test. {Replacement}");
}
