using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Postgres.Tests.Level1;

internal static class Level1Run
{
    public static AssemblyRun Create() => new(static _ => { }, configure: static services => services.UseLevel1());
}
