using Docker.DotNet;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Tests;

/// <summary>An image registry on loopback that requires <see cref="User"/> and <see cref="Password"/>.</summary>
internal static class Registry
{
    public const string User = "armadillo";
    public const string Password = "scales";

    public static ServerSpec Spec { get; } = new("docker-registry", "serve", "{directory}/config.yml")
    {
        Name = "registry",
        ResetDataDirectory = false,
        Files = new Dictionary<string, string>
        {
            ["config.yml"] = """
                version: 0.1
                storage: { filesystem: { rootdirectory: "{data}" } }
                http: { addr: "127.0.0.1:{port}" }
                auth: { htpasswd: { realm: tests, path: "{directory}/users" } }
                """,

            // What `htpasswd -B` writes.
            ["users"] = $"{User}:$2b$05$armadilloarmadilloarmO1pjbO8UiJs.tnDrQRTZcoMOzQ6yzFVm",
        },
    };

    /// <summary>Tags an image of the engine, pushes it to the registry, and removes the tag from the engine again.</summary>
    /// <returns>Its name with the digest: <c>repository@sha256:…</c>.</returns>
    public static async Task<string> PushAsync(string image, string repository, string tag)
    {
        using var client = Engine.Connect();
        await client.Images.TagImageAsync(image, new ImageTagParameters { RepositoryName = repository, Tag = tag });
        var progress = new PushProgress();
        await client.Images.PushImageAsync(repository, new ImagePushParameters { Tag = tag }, new AuthConfig { Username = User, Password = Password }, progress);
        Assert.Null(progress.Error);
        var digest = (await client.Images.InspectImageAsync($"{repository}:{tag}")).RepoDigests!.Single(name => name.StartsWith(repository, StringComparison.Ordinal));
        await client.Images.DeleteImageAsync($"{repository}:{tag}", new ImageDeleteParameters());
        return digest;
    }

    /// <summary>A failed push is reported only in its progress messages.</summary>
    private sealed class PushProgress : IProgress<JSONMessage>
    {
        public string? Error { get; private set; }

        public void Report(JSONMessage value) => Error ??= value.Error?.Message;
    }
}
