namespace Armadillo.Testing.WebProgram;

/// <summary>Names connection strings, as an application does.</summary>
public sealed class Settings
{
    public static string? Read(IConfiguration configuration) => configuration.GetConnectionString("Till") + configuration["ConnectionStrings:Stock"];
}
