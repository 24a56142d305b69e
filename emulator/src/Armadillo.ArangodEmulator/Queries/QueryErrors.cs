using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Queries.Errors;

namespace Armadillo.ArangodEmulator.Queries;

/// <summary>Turns the error of a query into that of its request.</summary>
internal static class QueryErrors
{
    /// <param name="error">The error.</param>
    /// <param name="phase">What arangod adds to the message of a query that it was to run; null for a query that is only parsed.</param>
    public static DataError ToDataError(this QueryError error, string? phase)
    {
        if (error.IsRefusal)
        {
            var place = error.Position is { } position ? $" at position {position} of this AQL query" : " in AQL";
            return DataError.NotEmulated($"{error.Message}{place}. To run the query, select a real server with ARMADILLO_ARANGOD.");
        }

        return new DataError(error.Status, error.Number, phase is null ? error.Message : $"AQL: {error.Message} {phase}");
    }
}
