using System.Globalization;
using System.Text;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Postgres.Commands;

/// <summary><c>armadillo db</c>: the databases of a server that <c>armadillo up postgres</c> has started.</summary>
internal static class DatabaseCommands
{
    private static readonly KeyValuePair<string, string> _name = new("name", "Name of the database");
    private static readonly KeyValuePair<string, string> _file = new("file", "Path of the file");

    public static ServerCommandGroup All { get; } = new("db", "Manages databases of a server that 'armadillo up postgres' has started, each with a user of its own.",
    [
        Create("list", "Lists the databases with their size, sessions and address.", [], static (databases, _, token) => ListAsync(databases, token)),
        Create("create", "Creates a database with the result of the migrations and prints its address.", [_name], static async (databases, words, token) => (await databases.CreateAsync(words[0], token).ConfigureAwait(false)).Url),
        Create("delete", "Deletes a database and its user.", [_name], static async (databases, words, token) =>
        {
            await FindUnowned(databases, words[0]).DeleteAsync(token).ConfigureAwait(false);
            return $"{words[0]} is deleted.";
        }),
        Create("rebuild", "Replaces a database by a new one with the result of the migrations.", [_name], static async (databases, words, token) =>
        {
            await FindUnowned(databases, words[0]).DeleteAsync(token).ConfigureAwait(false);
            return (await databases.CreateAsync(words[0], token).ConfigureAwait(false)).Url;
        }),
        Create("backup", "Writes a database into a file, with pg_dump.", [_name, _file], static async (databases, words, token) =>
        {
            await Find(databases, words[0]).BackUpAsync(words[1], token).ConfigureAwait(false);
            return words[1];
        }),
        Create("restore", "Replaces the content of a database by that of a file.", [_name, _file], static async (databases, words, token) =>
        {
            await Find(databases, words[0]).RestoreAsync(words[1], token).ConfigureAwait(false);
            return $"{words[0]} is as it was in {words[1]}.";
        }),
    ]);

    private static ServerCommand Create(
        string name, string description, IReadOnlyList<KeyValuePair<string, string>> arguments, Func<PostgresInstances, IReadOnlyList<string>, CancellationToken, Task<string>> runAsync) =>
        new(name, description, arguments, (services, words, token) => runAsync(services.GetRequiredService<KitServers<PostgresServer>>().Only.Instances, words, token));

    private static async Task<string> ListAsync(PostgresInstances databases, CancellationToken cancellationToken)
    {
        var text = new StringBuilder();
        foreach (var status in await databases.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"{status.Instance.InstanceName,-20} {status.Size / 1e6,8:0.0} MB {status.Sessions,4} sessions  {status.Instance.Url}");
        }

        return text.Length == 0 ? "There is no database. Create one with: armadillo db create NAME" : text.ToString().TrimEnd();
    }

    private static PostgresInstance FindUnowned(PostgresInstances databases, string name) =>
        Find(databases, name) is { ReadApplicationState: null } database ? database : throw new InvalidOperationException(
            $"The application '{name}' would lose its database and its user. Use: armadillo app rebuild {name}, or app delete {name}");

    private static PostgresInstance Find(PostgresInstances databases, string name) => databases.All.FirstOrDefault(instance => instance.InstanceName == name)
        ?? throw new KeyNotFoundException($"No database is named '{name}'. There are: {string.Join(", ", databases.All.Select(instance => instance.InstanceName))}.");
}
