using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>An effect that no row of a result shows.</summary>
/// <param name="Name">The same in every run, for example <c>CREATE SCHEMA</c> or <c>PUBLISH prices</c>.</param>
/// <param name="Server">The server that has got it.</param>
internal sealed record RowlessEffect(string Name, string Server);

/// <summary>Finds the effects on data stores that no comparison of rows can see, such as DDL and notifications.</summary>
internal static class RowlessEffects
{
    /// <param name="requests">The requests of a run.</param>
    /// <param name="listSchemas">Returns the schemas that may apply to the requests to a server.</param>
    public static IEnumerable<RowlessEffect> Find(IEnumerable<LoggedRequest> requests, Func<string, IEnumerable<TableGraph>> listSchemas)
    {
        // An application that starts again repeats its migrations and bindings, which are not the work of the action.
        foreach (var logged in requests.Where(logged => !logged.WasDuringCheck && !logged.FollowsRestart && HasLasted(logged)))
        {
            var request = logged.Request;
            var ofStoredCode = listSchemas(request.Pattern.Server).SelectMany(schema => request.SqlEntries.SelectMany(schema.ListEffects));
            foreach (var name in request.EffectsWithoutRows.Union(ofStoredCode))
            {
                yield return new RowlessEffect(name, request.Pattern.Server);
            }
        }
    }

    /// <summary>The effects of a transaction count with its commit, which names them again.</summary>
    private static bool HasLasted(LoggedRequest logged)
    {
        if (!logged.Request.HasResponse)
        {
            return logged.HasArrived;
        }

        if (logged.Response is not { } response)
        {
            return logged.HasEffect;
        }

        var confirming = logged.Request.ConfirmingResponses;
        var isConfirmed = confirming.Count == 0 || confirming.Contains(response.Text);
        return logged.HasEffect && isConfirmed && response.ErrorCode is null;
    }
}
