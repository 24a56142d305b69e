namespace Armadillo.Testing.Postgres.Programs;

/// <summary>Chooses the user for a server that refuses root, in a container without an entry point that would change the user.</summary>
internal static class ContainerUser
{
    /// <summary>Any number would do, because Windows has no user that must own the files. This is that of the official image.</summary>
    private const string OnWindows = "999:999";

    /// <summary>Returns the user; <see langword="null"/> for that of the test host.</summary>
    public static string? Find(SystemUser? user) => OperatingSystem.IsWindows() ? OnWindows : user?.ToContainerUser();
}
