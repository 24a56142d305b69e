using Armadillo.Testing.ArangoDb.Authentication;
using Armadillo.Testing.ArangoDb.Changes;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb;

public abstract partial class ArangoTopology
{
    /// <summary>
    /// Changes the JWT secret of all servers while they run. Afterwards they sign with the new one and accept tokens of both;
    /// <see cref="Token"/> is a new one. After the test, the old secret is the only one again.
    /// </summary>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>Makes the servers refuse tokens of the old secret when it is disposed.</returns>
    /// <exception cref="InvalidOperationException">The spec does not set <see cref="ArangoSpec.RotatableJwtSecret"/>.</exception>
    /// <exception cref="ArangoRequestException">A server does not support this, or does not respond.</exception>
    public async Task<TemporaryChange> RotateJwtSecretAsync(CancellationToken cancellationToken = default)
    {
        if (Spec.Arangod!.Address is not null)
        {
            throw new TestSkippedException($"{Spec.Arangod} is run by others; this library cannot change its JWT secret");
        }

        if (!Spec.RotatableJwtSecret)
        {
            throw new InvalidOperationException($"The servers read their secret from a file once. Set {nameof(ArangoSpec.RotatableJwtSecret)} in the spec, so that it can be changed.");
        }

        if (HasFilesOnAnotherMachine)
        {
            throw new TestSkippedException(
                "the containers have copies of the JWT secret, as with Docker Desktop, so this library cannot change it. "
                + "Install arangod, or use a container engine on a Linux host");
        }

        if (Servers.FirstOrDefault(server => server.State == InstanceState.Suspended) is { } suspendedServer)
        {
            throw new ArangoRequestException($"The JWT secret cannot be changed while {suspendedServer.Name} is suspended; resume it first.");
        }

        // A rotation by the fixture or a set-up belongs to the baseline.
        if (ResourceOwner.Current is not { Test: null })
        {
            var previous = Spec.CreateSecrets().ReadSecret(Topology.Workspace.Directory);
            await Changes.ApplyAsync(
                "the rotation of the JWT secret",
                static _ => Task.CompletedTask,
                async token =>
                {
                    await ActivateSecretAsync(previous, token).ConfigureAwait(false);
                    await RemovePassiveSecretAsync(token).ConfigureAwait(false);
                },
                cancellationToken).ConfigureAwait(false);
        }

        return await Changes.ApplyAsync(
            "tokens of two JWT secrets are accepted",
            token => ActivateSecretAsync(TopologySecrets.CreateSecret(), token),
            RemovePassiveSecretAsync,
            cancellationToken).ConfigureAwait(false);
    }

    private async Task ActivateSecretAsync(string secret, CancellationToken cancellationToken)
    {
        // Each server must know the secret before the first one signs with it.
        var (secrets, directory) = (Spec.CreateSecrets(), Topology.Workspace.Directory);
        await secrets.AddPassiveSecretAsync(directory, secret, cancellationToken).ConfigureAwait(false);
        await ReloadSecretsAsync(cancellationToken).ConfigureAwait(false);
        await secrets.SwapSecretsAsync(directory, cancellationToken).ConfigureAwait(false);
        await ReloadSecretsAsync(cancellationToken).ConfigureAwait(false);
        _connection.Token = secrets.GetToken(directory);
    }

    private Task RemovePassiveSecretAsync(CancellationToken cancellationToken)
    {
        // A cancelled activation may not have set the token.
        var (secrets, directory) = (Spec.CreateSecrets(), Topology.Workspace.Directory);
        _connection.Token = secrets.GetToken(directory);
        secrets.RemovePassiveSecret(directory);
        return ReloadSecretsAsync(cancellationToken);
    }

    private Task ReloadSecretsAsync(CancellationToken cancellationToken) => Task.WhenAll(TemporaryChanges.SelectRunning(Servers).Select(async server =>
    {
        const string Route = "/_admin/server/jwt";
        var response = await server.SendAsync(HttpMethod.Post, Route, null, cancellationToken).ConfigureAwait(false);
        if (!response.IsSuccess)
        {
            throw new ArangoRequestException($"POST {Route} at {server.Name}: {response}. Only builds with enterprise features can change their secret while they run.") { Response = response };
        }
    }));
}
