using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Accounts;

/// <summary>The account of tests and applications, which may connect from any host.</summary>
internal sealed class Account(string user)
{
    public string Quoted => $"{SqlText.String(user)}@'%'";

    /// <summary>The statement that drops it. Its connections stay open.</summary>
    public string Drop => $"DROP USER IF EXISTS {Quoted}";

    /// <summary>Returns the clause that sets a password. MySQL keeps it out of its logs; MariaDB does not, so it gets the hash.</summary>
    [SuppressMessage("Security", "CA5350", Justification = "The server's plugin mysql_native_password prescribes SHA-1.")]
    public static string Identify(Product product, string password) => product.IsMySql || password.Length == 0
        ? $"IDENTIFIED BY {SqlText.String(password)}"
        : $"IDENTIFIED BY PASSWORD '*{Convert.ToHexString(SHA1.HashData(SHA1.HashData(Encoding.UTF8.GetBytes(password))))}'";

    /// <summary>Returns the pattern that matches only this database in a <c>GRANT</c>.</summary>
    public static string EscapeWildcards(string database) => database.Replace(@"\", @"\\").Replace("_", @"\_").Replace("%", @"\%");

    public Task CreateAsync(SqlSession session, string password, CancellationToken cancellationToken) =>
        session.ExecuteAsync($"CREATE USER {Quoted} {Identify(session.Product, password)}", cancellationToken);

    public Task GrantEverythingAsync(SqlSession session, CancellationToken cancellationToken) =>
        session.ExecuteAsync($"GRANT ALL ON *.* TO {Quoted} WITH GRANT OPTION", cancellationToken);

    /// <summary>Grants the fewest global privileges with which it can load the views, triggers and routines of a dump.</summary>
    public async Task AllowStoredProgramsAsync(SqlSession session, CancellationToken cancellationToken)
    {
        // Their names depend on the product and its version.
        string[] forDefiners = ["SET USER", "SET_USER_ID", "SET_ANY_DEFINER", "ALLOW_NONEXISTENT_DEFINER"];
        var known = await session.QueryAsync("SHOW PRIVILEGES", cancellationToken).ConfigureAwait(false);
        var privileges = known.Select(row => row[0].ToUpperInvariant()).Intersect(forDefiners).ToList();
        const string BinaryLogNeedsSuper = "SELECT @@log_bin AND NOT @@log_bin_trust_function_creators";
        if (privileges.Count == 0 || await session.QueryAsync(BinaryLogNeedsSuper, cancellationToken).ConfigureAwait(false) is [["1"]])
        {
            privileges.Add("SUPER");
        }

        if (session.Product.IsMySql)
        {
            // Without it, root cannot be the definer.
            privileges.Add("SYSTEM_USER");
        }

        await session.ExecuteAsync($"GRANT {string.Join(", ", privileges)} ON *.* TO {Quoted}", cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Grants all privileges on one database.</summary>
    public async Task GrantAsync(SqlSession session, string database, CancellationToken cancellationToken)
    {
        // With partial revokes, MySQL has no wildcards in grants.
        var isLiteral = session.Product.IsMySql
            && await session.QueryAsync("SELECT @@partial_revokes", cancellationToken).ConfigureAwait(false) is [["1"]];
        var pattern = SqlText.Quote(isLiteral ? database : EscapeWildcards(database));
        await session.ExecuteAsync($"GRANT ALL ON {pattern}.* TO {Quoted}", cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Ends its connections, to one database or to any.</summary>
    public async Task DisconnectAsync(SqlSession session, string? database, CancellationToken cancellationToken)
    {
        // The list does not tell this account from one with the same name and another host.
        var hasName = SqlText.IsExactly("user", user);
        var query = $"SELECT id FROM information_schema.processlist WHERE {hasName} "
            + $"AND NOT EXISTS (SELECT 1 FROM mysql.user WHERE {hasName} AND host <> '%')";
        if (database is not null)
        {
            query += $" AND {SqlText.IsExactly("db", database)}";
        }

        foreach (var connection in await session.QueryAsync(query, cancellationToken).ConfigureAwait(false))
        {
            await session.KillAsync(connection[0], cancellationToken).ConfigureAwait(false);
        }
    }
}
