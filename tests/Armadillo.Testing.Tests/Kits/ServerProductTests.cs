using System.Runtime.Versioning;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Tests.Kits;

public sealed class ServerProductTests
{
    private readonly ServerProduct _product = new("Cache", "CacheKit", "cache:7")
    {
        AptPackage = "cache-server",
        HomebrewFormula = "cache",
        RunsOnWindows = false,
        OldestVersion = new Version(5, 0),
    };

    [Theory]
    [InlineData("cache:7", "7.0.15", true)]
    [InlineData("cache:7.4.1-alpine", "7.4.9", true)]
    [InlineData("cache:7.4", "7.0.15", false)]
    [InlineData("cache:7.1", "7.10.0", false)]
    [InlineData("cache:v8@sha256:7abc", "7.0.15", false)]
    [InlineData("cache:7", null, false)]
    [InlineData("cache", "7.0.15", true)]
    [InlineData("cache", "4.4.1", false)]
    [InlineData("cache:alpine3.20", "7.0.15", true)]
    [InlineData("localhost:5000/cache", "7.0.15", true)]
    public void The_installed_server_runs_if_its_series_is_that_of_the_tag(string image, string? version, bool fits) =>
        Assert.Equal(fits ? null : image, _product.Choose(image, "/bin/cache", _ => version).Image);

    [Theory]
    [InlineData(null, null, "the image cache:7 (Cache is not installed)")]
    [InlineData("/bin/cache", "6.2.1", "the image cache:7 (the installed Cache has version 6.2.1)")]
    [InlineData("/bin/cache", "7.2.1", "the installed Cache 7.2.1")]
    public void The_description_says_which_one_runs_and_why(string? executable, string? version, string description)
    {
        var topology = _product.Choose("cache:7", executable, _ => version).Explain(new TopologySpec { Name = "cache", Instances = [] });

        Assert.Equal(description, topology.ServerDescription);
    }

    [Fact]
    public void Without_an_installed_server_the_default_image_runs() => Assert.Equal("cache:7", _product.ChooseDefaultImage(null)?.Image);

    [Theory]
    [InlineData("4.4.1", "cache:7", 2)]
    [InlineData("6.2.1", null, 1)]
    [InlineData("unknown", null, 2)]
    [UnsupportedOSPlatform("windows")]
    public void The_default_image_replaces_only_a_server_that_is_too_old_and_a_newer_one_is_asked_once(
        string version, string? image, int starts)
    {
        var directory = Directory.CreateTempSubdirectory();
        try
        {
            var executable = Path.Combine(directory.FullName, "cache");
            File.WriteAllText(executable, $"#!/bin/sh\necho >> \"$0.starts\"\necho cache {version}\n");
            File.SetUnixFileMode(executable, UnixFileMode.UserRead | UnixFileMode.UserExecute);

            Assert.Equal(image, _product.ChooseDefaultImage(executable)?.Image);
            Assert.Equal(image, _product.ChooseDefaultImage(executable)?.Image);
            Assert.Equal(starts, File.ReadAllLines($"{executable}.starts").Length);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData(nameof(PackageManager.Apt), false, "Install Cache: apt-get install cache-server. ")]
    [InlineData(nameof(PackageManager.Homebrew), false, "Install Cache: brew install cache. ")]
    [InlineData(nameof(PackageManager.Dnf), false, "Install Cache from its makers. ")]
    [InlineData(nameof(PackageManager.None), true, "Cache has no build for Windows. ")]
    public void The_advice_has_the_ways_of_this_system(string manager, bool isWindows, string beginning)
    {
        var advice = _product.GetAdvice(Enum.Parse<PackageManager>(manager), isWindows);

        Assert.StartsWith(beginning, advice, StringComparison.Ordinal);
        Assert.Contains("set CacheKit:FallbackImage to an image such as cache:7", advice, StringComparison.Ordinal);
        Assert.Contains("set CacheKit:ExistingServer", advice, StringComparison.Ordinal);
    }
}
