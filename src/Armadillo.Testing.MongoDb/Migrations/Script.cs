using System.Text.Json.Nodes;
using System.Text.Unicode;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Protocol;

namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>Runs a script with <c>mongosh</c>, much as the entry point of the official image does.</summary>
internal static class Script
{
    public const string OrderAdvice = "Scripts run after the documents. To change that, number both: 01-init.js and 02-users.json.";

    /// <summary>A migration of migrate-mongo only exports its work, so the shell would run it without any effect.</summary>
    private const string Epilogue = """
        if (typeof module !== 'undefined' && typeof module.exports?.up === 'function') {
          throw new Error('The script exports the function up, which only its own tool runs. Start that with MongoMigration.FromCode.');
        }
        """;

    /// <exception cref="InvalidDataException">It is not UTF-8, as which the shell would read it.</exception>
    public static string ReadText(MigrationFile file)
    {
        var bytes = File.ReadAllBytes(file.FullPath);
        var text = TextFile.Decode(bytes, file.Name);
        return Utf8.IsValid(bytes) ? text : throw new InvalidDataException($"mongosh cannot read UTF-16. Save {file.Name} as UTF-8.");
    }

    public static async Task RunAsync(MigrationFile file, string database, ServerTools tools, CancellationToken cancellationToken)
    {
        _ = ReadText(file);
        var server = new JsonObject
        {
            ["url"] = tools.Url,
            ["host"] = tools.Host,
            ["port"] = tools.Port,
            ["database"] = database,
            ["user"] = MongoUrl.Owner,
            ["password"] = tools.Password,
        };
        using var resource = new StreamReader(typeof(Script).Assembly.GetManifestResourceStream("prelude.js")!);
        var prelude = $"({await resource.ReadToEndAsync(cancellationToken).ConfigureAwait(false)})({server.ToJsonString()});";
        string[] arguments =
        [
            "--nodb", "--norc", "--quiet",
            "--file", await tools.WriteSecretAsync("prelude.js", prelude, cancellationToken).ConfigureAwait(false),
            "--file", tools.Share(file.FullPath, withSiblings: true),
            "--file", await tools.WriteSecretAsync("epilogue.js", Epilogue, cancellationToken).ConfigureAwait(false),
        ];
        try
        {
            await tools.RunAsync("mongosh", arguments, file, cancellationToken).ConfigureAwait(false);
        }
        catch (MigrationException e) when (FindHint(e.Message) is { } hint)
        {
            throw new MigrationException($"{e.Message}\n{hint}", e);
        }
    }

    private static string? FindHint(string failure)
    {
        if (failure.Contains("Authentication failed", StringComparison.Ordinal))
        {
            return "The script is already logged in as root. Remove its own login, or set Password in the spec to the one that it uses.";
        }

        return failure.Contains("already exists", StringComparison.Ordinal) && !failure.Contains("User \"", StringComparison.Ordinal)
            ? OrderAdvice
            : null;
    }
}
