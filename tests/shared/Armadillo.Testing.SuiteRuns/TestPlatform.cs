namespace Armadillo.Testing.SuiteRuns;

/// <summary>The words in which a built test project is asked to run its tests.</summary>
public sealed record TestPlatform
{
    /// <summary><c>dotnet test</c> with VSTest.</summary>
    public static TestPlatform VSTest { get; } = new()
    {
        Command = ["test"],
        Report = ["--nologo", "--logger", "trx;LogFileName=run.trx"],
        OnlyHanging = ["--filter", "FullyQualifiedName~Hanging"],
        EndHangs = ["--blame-hang-dump-type", "none", "--blame-hang-timeout"],
        // What the package's targets set for `dotnet test` of a project.
        Settings = ["--", "RunConfiguration.CaptureStandardOutput=false"],
    };

    /// <summary>A test program on the Microsoft testing platform, which <c>dotnet test</c> refuses without a line in global.json.</summary>
    public static TestPlatform Program { get; } = new()
    {
        Command = [],
        Report = ["--report-trx", "--report-trx-filename", "run.trx"],
        OnlyHanging = ["--treenode-filter", "/*/*/Hanging/*"],
        EndHangs = ["--timeout"],
        Settings = [],
    };

    /// <summary>Such a program under <c>dotnet test</c>.</summary>
    public static TestPlatform ProgramUnderDotnetTest { get; } = Program with
    {
        Command = ["test", "--root-directory", "/", "--test-modules"],
        GlobalJson = """{ "test": { "runner": "Microsoft.Testing.Platform" } }""",
    };

    /// <summary>What the file global.json in the working directory must contain.</summary>
    public string GlobalJson { get; init; } = "{}";

    /// <summary>What comes between <c>dotnet</c> and the assembly.</summary>
    public required IReadOnlyList<string> Command { get; init; }

    /// <summary>Writes the results to <c>run.trx</c>.</summary>
    public required IReadOnlyList<string> Report { get; init; }

    /// <summary>Selects the scenario that hangs.</summary>
    public required IReadOnlyList<string> OnlyHanging { get; init; }

    /// <summary>Ends tests that hang. The timeout follows.</summary>
    public required IReadOnlyList<string> EndHangs { get; init; }

    /// <summary>The last arguments.</summary>
    public required IReadOnlyList<string> Settings { get; init; }
}
