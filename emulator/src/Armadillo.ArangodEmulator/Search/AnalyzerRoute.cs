using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Server;
using Armadillo.ArangodEmulator.Users;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>/_api/analyzer: those that every server has, as they were recorded, and those that were made.</summary>
internal sealed class AnalyzerRoute(ServerContext server) : DataRoute(server)
{
    private readonly AnalyzerStore _store = new(server);

    public override IEnumerable<string> Paths => ["/_api/analyzer"];

    protected override async Task<Reply> AnswerAsync(ServerRequest request, JsonNode? body) => (request.Method, request.Suffixes) switch
    {
        ("GET" or "HEAD", []) => await ListAsync(request),
        ("GET" or "HEAD", [var name]) when BuiltInAnalyzers.Find(name) is { } present => Reply.Ok(present.ToJson(name)),
        ("GET" or "HEAD", [var name]) => await ShowAsync(request, AnalyzerName.Parse(name, request.Database)),
        ("POST", []) => await CreateAsync(request, BodyObject(body)),
        ("DELETE", [var name]) => await RemoveAsync(request, name),
        _ => throw NotHere(request),
    };

    /// <summary>Own ones belong to the database; those of _system are seen everywhere.</summary>
    private async Task<Reply> ListAsync(ServerRequest request)
    {
        var all = BuiltInAnalyzers.Names.Select(static name => BuiltInAnalyzers.Find(name)!.ToJson(name)).ToList();
        foreach (var database in new[] { request.Database, Database.System }.Distinct().Where(d => request.Identity.Level(d) != User.None))
        {
            all.AddRange((await _store.AllAsync(database, request.Aborted)).Select(static a => a.Analyzer.ToJson(a.Name.ToString())));
        }

        return Reply.Ok(new JsonObject { ["result"] = new JsonArray([.. all]) });
    }

    private async Task<Reply> ShowAsync(ServerRequest request, AnalyzerName name)
    {
        if (name.Database != request.Database && name.Database != Database.System)
        {
            var others = request.Database == Database.System ? "" : " or system database";
            var reachable = $"Only analyzers from current database ('{request.Database}'){others} are available";
            throw new DataError(403, 11, $"Analyzer '{name}' is not accessible. {reachable}");
        }

        return request.Identity.Level(name.Database) == User.None
            ? throw new DataError(403, 11, $"insufficient rights while getting analyzer: {name}")
            : Reply.Ok((await _store.FindAsync(name, request.Aborted) ?? throw new DataError(404, 1202, $"unable to find analyzer: {name}"))
                .ToJson(name.ToString()));
    }

    private async Task<Reply> CreateAsync(ServerRequest request, JsonObject body)
    {
        var given = body["name"] is JsonValue v && v.TryGetValue<string>(out var text)
            ? text
            : throw new DataError(400, 10, "invalid 'name'");
        var name = Changeable(request, given);
        var analyzer = Analyzer.FromRequest(body);
        var present = BuiltInAnalyzers.Find(given) ?? await _store.FindAsync(name, request.Aborted);
        if (present is null)
        {
            await _store.AddAsync(name, analyzer, request.Aborted);
        }
        else if (!present.IsLike(analyzer))
        {
            throw new DataError(400, 10, $"Name collision detected while registering an arangosearch analyzer: '{name}'");
        }

        return new Reply(present is null ? 201 : 200, analyzer.ToJson(BuiltInAnalyzers.Find(given) is null ? name.ToString() : given));
    }

    private async Task<Reply> RemoveAsync(ServerRequest request, string given)
    {
        var name = Changeable(request, given);
        if (BuiltInAnalyzers.Find(given) is not null)
        {
            throw new DataError(403, 11, "built-in analyzers cannot be removed");
        }

        if (await _store.FindAsync(name, request.Aborted) is null)
        {
            throw new DataError(404, 1202, $"failure to find analyzer while removing arangosearch analyzer '{name}'");
        }

        if (!request.QueryFlag("force") && IsInUse(name))
        {
            throw new DataError(409, 1200, $"analyzer in-use while removing arangosearch analyzer '{name}'");
        }

        await _store.RemoveAsync(name, request.Aborted);
        return Reply.Ok(new JsonObject { ["name"] = name.ToString() });
    }

    private bool IsInUse(AnalyzerName name) => (name.Database == Database.System ? Server.Databases.Names : [name.Database])
        .Any(database => new SearchCatalog(Server, database).Uses(name));

    /// <summary>Analyzers are changed in their own database, by those who may write there.</summary>
    private AnalyzerName Changeable(ServerRequest request, string given)
    {
        CheckWritable();
        var name = AnalyzerName.Parse(given, request.Database);
        if (name.Database != request.Database)
        {
            throw new DataError(403, 11, "Database in analyzer name does not match current database");
        }

        name.Check(Server.Names);
        CheckRights(request, request.Database);
        return name;
    }
}
