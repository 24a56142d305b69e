using Flurl;

namespace Armadillo.Testing.ArangoDb.Http;

/// <summary>Builds the paths of requests, in which names stay text.</summary>
internal static class ApiRoute
{
    /// <summary>Returns a fixed route, followed by one segment for each name.</summary>
    public static string Of(string route, params IEnumerable<string> names) =>
        names.Aggregate(new Url(route), static (url, name) => url.AppendPathSegment(name, fullyEncode: true));

    /// <summary>Returns the prefix that directs a route to a database, without a slash at its end.</summary>
    public static string Database(string name) => Of("/_db", name);

    /// <summary>Returns the route below <c>/_api</c> for the indexes of a collection.</summary>
    public static string Indexes(string collection) => "index".SetQueryParam("collection", collection);
}
