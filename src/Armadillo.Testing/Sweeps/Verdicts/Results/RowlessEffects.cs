namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>An effect that no row of a result shows.</summary>
/// <param name="Name">The same in every run, for example <c>CREATE SCHEMA</c> or <c>PUBLISH prices</c>.</param>
/// <param name="Server">The server that has got it.</param>
internal sealed record RowlessEffect(string Name, string Server);

/// <summary>Finds the effects on data stores that no comparison of rows can see, such as DDL and notifications.</summary>
internal static class RowlessEffects
{
    /// <param name="requests">The requests of a run.</param>
    public static IEnumerable<RowlessEffect> Find(IEnumerable<LoggedRequest> requests) =>
        requests.Where(logged => !logged.WasDuringCheck && logged.Request.Footprint is { IsBroadcast: true })
            .Select(logged => new RowlessEffect(logged.Request.Pattern.Name, logged.Request.Pattern.Server));
}
