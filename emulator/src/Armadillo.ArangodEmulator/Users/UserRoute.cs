using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Authentication;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Server;
using Armadillo.ArangodEmulator.Sharding;

namespace Armadillo.ArangodEmulator.Users;

/// <summary>/_api/user of a single server or a coordinator: users and what they are granted.</summary>
internal sealed class UserRoute(ServerContext server) : DataRoute(server)
{
    public const string Root = "/_api/user";

    public override IEnumerable<string> Paths => [Root];

    private UserStore Users => Server.Users;

    protected override async Task<Reply> AnswerAsync(ServerRequest request, JsonNode? body)
    {
        await Users.RefreshAsync(request.Aborted);
        var own = request.Suffixes is [var name, ..] && name == request.Identity.User
            && (request.Suffixes.Length == 1 ? request.Method != "DELETE" : request.IsGet);
        var checksPassword = request is { Method: "POST", Suffixes: [_] };
        if (!request.Identity.IsAdmin && !own && !checksPassword)
        {
            throw new DataError(403, 11, "forbidden");
        }

        return (request.Method, request.Suffixes) switch
        {
            ("GET", []) => Listed(await Users.ListStoredAsync(request.Aborted)),
            ("POST", []) => await CreateAsync(request, BodyObject(body)),
            ("GET", [var user]) => Shown(Users.Get(user), 200),
            ("PUT", [var user]) => await ChangeAsync(request, Users.Get(user), BodyObject(body), replace: true),
            ("PATCH", [var user]) => await ChangeAsync(request, Users.Get(user), BodyObject(body), replace: false),
            ("DELETE", [var user]) => await RemoveAsync(request, Users.Get(user)),
            ("POST", [var user]) => Checked(user, body.TextAt("passwd") ?? ""),
            ("GET", [var user, "database", ..]) => Levels(request, Users.Get(user)),
            ("PUT", [var user, "database", var db]) => await GrantAsync(request, Users.Get(user), db, null, BodyObject(body)),
            ("PUT", [var user, "database", var db, var collection]) => await GrantAsync(request, Users.Get(user), db, collection, BodyObject(body)),
            ("DELETE", [var user, "database", var db]) => await RevokeAsync(request, Users.Get(user), db, null),
            ("DELETE", [var user, "database", var db, var collection]) => await RevokeAsync(request, Users.Get(user), db, collection),
            _ => throw NotHere(request),
        };
    }

    private static Reply Listed(IEnumerable<User> users) =>
        Reply.Ok(new JsonObject { ["result"] = new JsonArray([.. users.Select(static u => (JsonNode)u.ToAnswer())]) });

    private static Reply Shown(User user, int status)
    {
        // Recorded: code before error, unlike most answers.
        var answer = user.ToAnswer();
        answer["code"] = status;
        answer["error"] = false;
        return new Reply(status, answer);
    }

    private async Task<Reply> CreateAsync(ServerRequest request, JsonObject body)
    {
        var name = body["user"] is JsonValue v && v.TryGetValue<string>(out var text) ? text : "";
        if (name.Length == 0)
        {
            throw new DataError(400, 1700, "invalid user name");
        }

        var made = await Users.ChangeAsync(
            name, present => present is null ? User.Of(name, body) : throw new DataError(409, 1702, "duplicate user"), request.Aborted);
        return Shown(made, 201);
    }

    private async Task<Reply> ChangeAsync(ServerRequest request, User user, JsonObject body, bool replace)
    {
        var changed = await Users.ChangeKnownAsync(
            user.Name,
            u => (replace ? u with { PasswordHash = RootUser.Hash(""), Active = true, Extra = [] } : u).Changed(body),
            request.Aborted);
        return Shown(changed, 200);
    }

    private async Task<Reply> RemoveAsync(ServerRequest request, User user)
    {
        await Users.RemoveAsync(user.Name, request.Aborted);
        return Reply.Ok([], 202);
    }

    private Reply Checked(string user, string password) => Users.Authenticate(user, password) is not null
        ? Reply.Ok(new JsonObject { ["result"] = true })
        : throw new DataError(404, 1703, "user not found");

    private Reply Levels(ServerRequest request, User user)
    {
        var configured = request.QueryFlag("configured");
        return Reply.Ok(new JsonObject
        {
            ["result"] = request.Suffixes switch
            {
                [_, _, var db] => configured ? user.Granted(db) : user.Level(db),
                [_, _, var db, var collection] => configured ? user.Granted(db, collection) : user.Level(db, collection),
                [_, _] when request.QueryFlag("full") => AllLevels(user),
                [_, _] => UsableLevels(user),
                _ => throw new DataError(400, 10, "bad parameter"),
            },
        });
    }

    private JsonObject UsableLevels(User user) => new(Server.Databases.Names.Where(n => user.Level(n) != User.None)
        .Select(n => KeyValuePair.Create(n, (JsonNode?)user.Level(n))));

    private JsonObject AllLevels(User user)
    {
        var collections = new CollectionAccess(Server);
        var levels = new JsonObject();
        foreach (var database in Server.Databases.Names)
        {
            levels[database] = new JsonObject
            {
                ["permission"] = user.Granted(database),
                ["collections"] = new JsonObject(collections.NamesIn(database).Append(User.Others)
                    .Select(c => KeyValuePair.Create(c, (JsonNode?)user.Granted(database, c)))),
            };
        }

        levels[User.Others] = new JsonObject { ["permission"] = user.Level(User.Others) };
        return levels;
    }

    private async Task<Reply> GrantAsync(ServerRequest request, User user, string database, string? collection, JsonObject body)
    {
        if (body["grant"] is not JsonValue v || !v.TryGetValue<string>(out var level) || level is not (User.ReadWrite or User.ReadOnly or User.None))
        {
            throw new DataError(400, 10, "bad parameter");
        }

        await Users.ChangeKnownAsync(user.Name, u => u.With(database, level, collection), request.Aborted);
        return new Reply(200, new JsonObject
        {
            [collection is null ? database : $"{database}/{collection}"] = level,
            ["code"] = 200,
            ["error"] = false,
        });
    }

    private async Task<Reply> RevokeAsync(ServerRequest request, User user, string database, string? collection)
    {
        await Users.ChangeKnownAsync(user.Name, u => u.With(database, null, collection), request.Aborted);
        return Reply.Ok([], 202);
    }
}
