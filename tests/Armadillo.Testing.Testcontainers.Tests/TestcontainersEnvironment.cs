using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Testcontainers.Tests;

/// <summary>Adapts Testcontainers to the private engine, which has an older API and no image for deleting containers.</summary>
internal static class TestcontainersEnvironment
{
    [ModuleInitializer]
    internal static void Initialize()
    {
        if (Environment.GetEnvironmentVariable("CONTAINER_TESTS") == "ready")
        {
            Environment.SetEnvironmentVariable("DOCKER_API_VERSION", "1.41");
            Environment.SetEnvironmentVariable("TESTCONTAINERS_RYUK_DISABLED", "true");
            Environment.SetEnvironmentVariable("TESTCONTAINERS_HOST_OVERRIDE", "127.0.0.1");
        }
    }
}
