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

    /// <summary>Grants all privileges on one database.</summary>
    public async Task GrantAsync(SqlSession session, string database, CancellationToken cancellationToken)
    {
        // With partial revokes, MySQL has no wildcards in grants.
        var isLiteral = session.Product.IsMySql
            && await session.QueryAsync("SELECT @@partial_revokes", cancellationToken).ConfigureAwait(false) is [["1"]];
        var pattern = SqlText.Quote(isLiteral ? database : EscapeWildcards(database));
        await session.ExecuteAsync($"GRANT ALL ON {pattern}.* TO {Quoted}", cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Ends all its connections.</summary>
    public async Task DisconnectAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var query = $"SELECT id FROM information_schema.processlist WHERE {SqlText.IsExactly("user", user)}";
        foreach (var connection in await session.QueryAsync(query, cancellationToken).ConfigureAwait(false))
        {
            await session.KillAsync(connection[0], cancellationToken).ConfigureAwait(false);
        }
    }
}
