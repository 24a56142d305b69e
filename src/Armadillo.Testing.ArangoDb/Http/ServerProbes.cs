using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Http;

/// <summary>Creates conditions that send requests as the superuser, over the transport of the spec.</summary>
internal sealed class ServerProbes(ArangoHttpClientFactory clients, Func<ConditionContext, string?> getToken)
{
    public Condition When(
        string description, Func<ConditionContext, ArangoHttp, CancellationToken, ValueTask<(bool IsMet, string Detail)>> checkAsync) =>
        Condition.When(description, async (context, cancellationToken) =>
        {
            using var ownClient = clients.Http2 || clients.UnixSockets ? clients.CreateClient(context.Instances) : null;
            var http = new ArangoHttp(ownClient ?? context.Http, getToken(context));
            return await checkAsync(context, http, cancellationToken).ConfigureAwait(false);
        });
}
