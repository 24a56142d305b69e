namespace Armadillo.Testing.Postgres.Tests.Programs;

/// <summary>The fallback image runs when the installed server lacks an extension.</summary>
public sealed class InstalledExtensionTests : ServerTestBase
{
    private static readonly PostgresSpec _spec = new() { FallbackImage = "postgres", Extensions = ["plpgsql", "teapot"] };

    [Fact]
    public void The_installed_server_is_asked() => AssertKnowsExtensions(_spec);

    [Fact]
    [Needs("newest-postgres")]
    public void The_newest_server_is_asked() => AssertKnowsExtensions(_spec with { Executable = Prerequisites.NewestPostgresServer });

    [Theory]
    [InlineData("share/postgresql/17")]
    [InlineData("lib/postgresql/17/share")]
    public async Task Without_pg_config_only_a_known_layout_decides(string shared)
    {
        await WriteFileAsync("lib/postgresql/17/bin/initdb", "");
        var spec = _spec with { Executable = await WriteFileAsync("lib/postgresql/17/bin/postgres", "") };
        Assert.Null(FindImage(spec));

        await WriteFileAsync($"{shared}/extension/plpgsql.control", "");

        AssertKnowsExtensions(spec);
    }

    [Fact]
    public void A_server_that_looks_in_other_directories_is_kept() =>
        Assert.Null(FindImage(_spec with { Settings = new Dictionary<string, string> { ["extension_control_path"] = Root } }));

    private static string? FindImage(PostgresSpec spec) => spec.ToTopologySpec().Instances[0].Container?.Image;

    private static void AssertKnowsExtensions(PostgresSpec spec)
    {
        Assert.Null(FindImage(spec with { Extensions = ["plpgsql"] }));
        Assert.Equal("postgres", FindImage(spec));
        Assert.Equal("the image postgres (the installed PostgreSQL lacks the extension teapot)", spec.ToTopologySpec().ServerDescription);
    }
}
