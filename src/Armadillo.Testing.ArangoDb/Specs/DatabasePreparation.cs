using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Authentication;
using Armadillo.Testing.ArangoDb.Databases;
using Armadillo.Testing.ArangoDb.Http;
using Armadillo.Testing.ArangoDb.Migrations;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Specs;

/// <summary>Creates the database and the user of a spec and runs its migrations, before applications start and tests begin.</summary>
internal sealed class DatabasePreparation(ArangoSpec spec, TopologySecrets secrets)
{
    private const int Conflict = 409;

    private bool IsDeployment => spec.Arangod!.Address is not null;

    /// <summary>Returns the seed step; null when the servers are as the spec wants them from their start.</summary>
    public SeedStep? CreateStep()
    {
        if (spec.Migrations.Count > 0)
        {
            return new SeedStep("migrations", RunAsync);
        }

        var isDefault = spec is
        {
            Database: null or DatabaseLogin.SystemDatabase, User: null or DatabaseLogin.RootUser, ChangesRootPassword: false,
        };
        return isDefault || spec.EntryPointRole == ArangoRole.Agent ? null : new SeedStep("database and user", RunAsync);
    }

    private async Task RunAsync(IReadOnlyList<IInstanceInfo> instances, CancellationToken cancellationToken)
    {
        var entryPoints = instances.Where(instance => instance.Role == spec.EntryPointRole.ToRoleName()).ToList();
        var directory = Path.GetDirectoryName(instances[0].Directories.Root)!;
        var (login, token) = (spec.GetLogin(directory), secrets.GetToken(directory));
        var isCluster = spec.EntryPointRole == ArangoRole.Coordinator;
        var dbServerCount = instances.Count(instance => instance.Role == ArangoRole.DbServer.ToRoleName());

        // Coordinators share their data, and single servers do not.
        foreach (var server in isCluster ? entryPoints.Take(1) : entryPoints)
        {
            if (!IsDeployment)
            {
                await CreateDatabaseAndUserAsync(server, login, token, cancellationToken).ConfigureAwait(false);
            }

            var database = new TestDatabase(login, server, spec.Clients) { Token = token };
            var target = new MigrationTarget(database)
            {
                IsCluster = isCluster,
                DbServerCount = dbServerCount > 0 ? dbServerCount : null,
                IsEmulator = spec.Arangod!.IsEmulator,
                Report = remark => Report(remark, server, isRepeated: server != entryPoints[0]),
            };
            try
            {
                await target.MigrateAsync(spec.Migrations, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                database.Close();
            }
        }

        if (isCluster && entryPoints.Count > 1)
        {
            await CoordinatorCatchUp.ReloadUsersAsync(login, token, entryPoints.Skip(1), spec.Clients, cancellationToken)
                .ConfigureAwait(false);
            await WaitForCoordinatorsAsync(entryPoints, login, cancellationToken).ConfigureAwait(false);
        }
    }

    private static void Report(Remark remark, IInstanceInfo server, bool isRepeated)
    {
        if (!isRepeated)
        {
            server.AddNote(new Note(remark.Text) { IsWarning = remark.IsWarning });
        }
    }

    /// <summary>Uses HTTP, because startup options would show a password in the command line and ignore a template's users.</summary>
    private async Task CreateDatabaseAndUserAsync(
        IInstanceInfo server, DatabaseLogin login, string? token, CancellationToken cancellationToken)
    {
        var system = new TestDatabase(login with { Database = DatabaseLogin.SystemDatabase }, server, spec.Clients) { Token = token };
        try
        {
            if (spec.ChangesRootPassword)
            {
                // Beside another user, nobody needs to know it.
                var rootPassword = login.User == DatabaseLogin.RootUser
                    ? login.Password
                    : spec.ChosenRootPassword ?? TopologySecrets.CreatePassword();
                await SetPasswordAsync(system, DatabaseLogin.RootUser, rootPassword, cancellationToken).ConfigureAwait(false);
            }

            if (login.Database != DatabaseLogin.SystemDatabase)
            {
                await TryCreateAsync(system, "database", new JsonObject { ["name"] = login.Database }, cancellationToken)
                    .ConfigureAwait(false);
            }

            if (login.User != DatabaseLogin.RootUser)
            {
                await CreateUserAsync(system, login, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            system.Close();
        }
    }

    private static async Task CreateUserAsync(TestDatabase system, DatabaseLogin login, CancellationToken cancellationToken)
    {
        var user = new JsonObject { ["user"] = login.User, ["passwd"] = login.Password, ["active"] = true };
        if (!await TryCreateAsync(system, "user", user, cancellationToken).ConfigureAwait(false))
        {
            await SetPasswordAsync(system, login.User, login.Password, cancellationToken).ConfigureAwait(false);
        }

        var database = ApiRoute.Of("user", login.User, "database", login.Database);
        foreach (var route in (string[])[database, $"{database}/*"])
        {
            await system.Requests.SendOrThrowAsync(HttpMethod.Put, route, new JsonObject { ["grant"] = "rw" }, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private static Task<JsonNode> SetPasswordAsync(TestDatabase system, string user, string password, CancellationToken token) => system
        .Requests.SendOrThrowAsync(HttpMethod.Patch, ApiRoute.Of("user", user), new JsonObject { ["passwd"] = password }, token);

    /// <returns>False when it exists already, because a template has it.</returns>
    private static async Task<bool> TryCreateAsync(TestDatabase system, string route, JsonObject body, CancellationToken cancellationToken)
    {
        try
        {
            await system.Requests.SendOrThrowAsync(HttpMethod.Post, route, body, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (ArangoRequestException e) when (e.Response?.Status == Conflict)
        {
            return false;
        }
    }

    /// <summary>The time limit of the start ends this wait.</summary>
    private async Task WaitForCoordinatorsAsync(List<IInstanceInfo> coordinators, DatabaseLogin login, CancellationToken cancellationToken)
    {
        // With the JWT secret of a deployment, nobody may know the password of its user.
        if (IsDeployment && spec is { JwtSecretFile: not null, HasDeploymentUser: false })
        {
            return;
        }

        await RetryPipelines.CreateRetryUntil<string?>(static lag => lag is null, TimeProvider.System)
            .ExecuteAsync(
                token => new ValueTask<string?>(CoordinatorCatchUp.FindLagAsync(login, coordinators, spec.Clients, token)),
                cancellationToken)
            .ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
    }
}
