using Armadillo.Testing.Identity;
using Armadillo.Testing.Standby;

namespace Armadillo.Testing.Tests.Standby;

public sealed class WarmInputsTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("armadillo-fingerprint-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Specs_with_the_same_content_are_the_same() => Assert.Null(FindDifference(CreateSpec(), CreateSpec()));

    [Fact]
    public void A_difference_is_named()
    {
        Assert.Equal("Spec.Settings[a]", FindDifference(CreateSpec(), CreateSpec() with { Settings = new Dictionary<string, string> { ["a"] = "2" } }));
        Assert.Equal("Spec.Names.Count", FindDifference(CreateSpec() with { Names = new HashSet<string>() }, CreateSpec()));
        Assert.Equal("Spec.Callback().number", FindDifference(CreateSpec(), CreateSpec(captured: 2)));
    }

    [Fact]
    public void Files_and_directories_that_a_spec_names_belong_to_it()
    {
        var file = Path.Combine(_directory, "schema.sql");
        File.WriteAllText(file, "SELECT 1");
        var before = WarmInputs.Describe(CreateSpec() with { File = file });
        var directoryBefore = WarmInputs.Describe(CreateSpec() with { File = _directory });

        File.WriteAllText(file, "SELECT 22");

        var after = WarmInputs.Describe(CreateSpec() with { File = file });
        var directoryAfter = WarmInputs.Describe(CreateSpec() with { File = _directory });
        Assert.Equal($"the file {file}", StoredFingerprint.FindDifference(before, after));
        Assert.Equal($"the directory {_directory}", StoredFingerprint.FindDifference(directoryBefore, directoryAfter));
    }

    [Fact]
    public void A_file_may_stand_in_an_option_and_code_depends_on_what_it_refers_to()
    {
        var file = Path.Combine(_directory, "server.conf");
        File.WriteAllText(file, "a");

        var parts = WarmInputs.Describe(CreateSpec() with { File = $"--config={file}" });

        Assert.Contains($"the file {file}", parts.Keys);
        Assert.Contains($"the file {Path.Combine(AppContext.BaseDirectory, "Polly.Core.dll")}", parts.Keys);
    }

    [Fact]
    public void What_cannot_be_compared_is_refused()
    {
        using var stream = new MemoryStream();

        var error = Assert.Throws<NotSupportedException>(() => WarmInputs.Describe(CreateSpec() with { Other = stream }));

        Assert.Equal("Spec.Other is a MemoryStream, whose content cannot be compared with that of a later run", error.Message);
    }

    private static string? FindDifference(Spec one, Spec other) =>
        StoredFingerprint.FindDifference(WarmInputs.Describe(one), WarmInputs.Describe(other));

    private static Spec CreateSpec(int captured = 1)
    {
        var number = captured;
        return new Spec { Settings = new Dictionary<string, string> { ["a"] = "1" }, Names = new HashSet<string> { "x", "y" }, Callback = () => number };
    }

    private sealed record Spec : ITopologySpec
    {
        public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

        public IReadOnlySet<string> Names { get; init; } = new HashSet<string>();

        public Func<int>? Callback { get; init; }

        public string? File { get; init; }

        public object? Other { get; init; }

        public TopologySpec ToTopologySpec() => new() { Name = "spec", Instances = [] };
    }
}
