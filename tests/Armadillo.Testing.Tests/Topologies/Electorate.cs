namespace Armadillo.Testing.Tests.Topologies;

/// <summary>Servers that lead while a file in their directory says so, so that a test decides each election.</summary>
internal static class Electorate
{
    private const string FileName = "leads";

    /// <summary>Three servers, of which the first leads after the start.</summary>
    public static ServerSpec Create(string name = "node") =>
        new("sh", "-c", $"[ -e started ] || [ {{index}} != 1 ] || echo yes > {FileName}; touch started; echo up; exec sleep 1000")
        {
            Name = name,
            Count = 3,
            Readiness = Condition.LogLine("^up$"),
            Leader = Condition.FileHasContent(FileName),
        };

    public static void Promote(Instance instance) => File.WriteAllText(Path.Combine(instance.Directories.Root, FileName), "yes");

    public static void Demote(Instance instance) => File.Delete(Path.Combine(instance.Directories.Root, FileName));
}
