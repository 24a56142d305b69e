using Npgsql;

namespace ExternalServers;

/// <summary>The code under test: it charges a payment and stores the order, and retries each of these once.</summary>
public sealed class Checkout(string connectionString, Uri payments)
{
    /// <summary>Turn this off to plant a bug: the retry of a charge then looks like a new one.</summary>
    public bool ReusesKey { get; init; } = true;

    public static async Task<object?> ExecuteAsync(string connectionString, string sql, CancellationToken cancellationToken = default)
    {
        await using var connection = new NpgsqlConnection($"{connectionString};Pooling=false");
        await connection.OpenAsync(cancellationToken);
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync(cancellationToken);
    }

    public async Task PlaceOrderAsync(CancellationToken cancellationToken = default)
    {
        var order = Guid.NewGuid();
        await RetryAsync(() => ChargeAsync(ReusesKey ? order : Guid.NewGuid(), cancellationToken));
        var insert = $"INSERT INTO orders VALUES ('{order}') ON CONFLICT DO NOTHING";
        await RetryAsync(() => ExecuteAsync(connectionString, insert, cancellationToken));
    }

    private static async Task RetryAsync(Func<Task> stepAsync)
    {
        try
        {
            await stepAsync();
        }
        catch (Exception e) when (e is HttpRequestException or NpgsqlException)
        {
            await stepAsync();
        }
    }

    private async Task ChargeAsync(Guid key, CancellationToken cancellationToken)
    {
        using var client = new HttpClient { BaseAddress = payments, DefaultRequestHeaders = { { "Idempotency-Key", $"{key}" } } };
        using var content = new StringContent("10 EUR");
        using var response = await client.PostAsync("/charges", content, cancellationToken);
        response.EnsureSuccessStatusCode();
    }
}
