using System.Globalization;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>Adds up the server's counters of the statements that may write, which include those inside stored routines.</summary>
internal static class WriteCounter
{
    private static readonly string[] _statements =
        ["insert", "update", "delete", "replace", "load", "create", "alter", "drop", "rename", "truncate", "grant", "revoke", "install"];

    public static async Task<long?> ReadAsync(BaselineSession connection, CancellationToken cancellationToken)
    {
        var session = await connection.GetAsync(cancellationToken).ConfigureAwait(false);
        var counters = await session.QueryAsync(@"SHOW GLOBAL STATUS LIKE 'Com\_%'", cancellationToken).ConfigureAwait(false);
        var statementCount = counters.Where(counter => _statements.Contains(counter[0].Split('_')[1]))
            .Sum(counter => long.Parse(counter[1], CultureInfo.InvariantCulture));

        // The counter of SET cannot tell SET GLOBAL from the settings of each new session.
        var variables = await session.QueryAsync("SHOW GLOBAL VARIABLES", cancellationToken).ConfigureAwait(false);
        return statementCount + string.Join('\n', variables.Select(variable => variable[1])).GetHashCode(StringComparison.Ordinal);
    }
}
