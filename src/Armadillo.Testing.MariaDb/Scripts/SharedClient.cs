using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Connections;

namespace Armadillo.Testing.MariaDb.Scripts;

/// <summary>
/// Runs several scripts with one client, whose start takes longer than most scripts. Each script is a file with a connection of its own.
/// </summary>
internal static partial class SharedClient
{
    private const string Mark = "armadillo_next_script";

    /// <summary>An existing server is checked around each script. The command <c>connect</c> has its own rules for odd names.</summary>
    public static bool IsPossible(ServerContext server) => !server.IsExisting && PlainName().IsMatch(server.Database);

    /// <summary>Returns the result of each script that has begun, as if it had run alone. Only the last can be a failure.</summary>
    public static async Task<List<ClientResult>> RunAsync(
        ServerContext server, IReadOnlyList<MigrationScript> scripts, CancellationToken cancellationToken)
    {
        var steps = scripts.Select((_, index) => $"SELECT '' AS {Mark} LIMIT 1;\nsource script-{index}.sql\nDELIMITER ;\n");
        var command = new ClientCommand(server.Product.Client, MigrationScript.GetClientArguments(server))
        {
            OptionsPath = server.MigrationOptionsPath,
            WriteInput = input => input.Write(Encoding.ASCII.GetBytes(string.Join($"connect {server.Database}\n", steps))),
            WriteFiles = directory =>
            {
                foreach (var (index, script) in scripts.Index())
                {
                    using var file = File.Create(Path.Combine(directory, $"script-{index}.sql"));
                    script.WriteInput(file);
                }
            },
        };
        var result = await new ClientPrograms(server).RunAsync(command, cancellationToken).ConfigureAwait(false);
        var outputs = Encoding.Latin1.GetString(result.Output).Split($"{Mark}\n").Skip(1);
        List<ClientResult> results = [.. outputs.Select(output => new ClientResult(0, Encoding.Latin1.GetBytes(output), ""))];
        if (results.Count > 0)
        {
            results[^1] = result with { Output = results[^1].Output, Error = FileName().Replace(result.Error, "") };
        }

        return results;
    }

    [GeneratedRegex(@"^[A-Za-z0-9_-]+\z")]
    private static partial Regex PlainName();

    [GeneratedRegex(@" in file: 'script-\d+\.sql'")]
    private static partial Regex FileName();
}
