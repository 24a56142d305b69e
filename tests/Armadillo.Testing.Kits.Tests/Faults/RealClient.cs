using System.Net.Sockets;
using Npgsql;
using StackExchange.Redis;

namespace Armadillo.Testing.Kits.Tests.Faults;

/// <summary>A client library with a timeout of one second, and the errors that its users know.</summary>
internal abstract class RealClient : IAsyncDisposable
{
    /// <summary>Creates the client of a server, by the server's name. It connects at its first request.</summary>
    public static RealClient Create(Instance server) => server.Name switch
    {
        "db" => new NpgsqlClient(server.Access["connectionString"]),
        "cache" => new RedisClient(server.Access["connectionString"]),
        _ => new WebClient(server.Access["url"]),
    };

    /// <summary>Sends a text to the server, and returns what comes back.</summary>
    public abstract Task<string?> EchoAsync(string text);

    public abstract void AssertRefused(Exception? failure);

    public abstract void AssertDisconnected(Exception? failure);

    public abstract void AssertTimedOut(Exception? failure);

    public abstract ValueTask DisposeAsync();

    private sealed class NpgsqlClient(string connectionString) : RealClient
    {
        private readonly NpgsqlDataSource _source =
            NpgsqlDataSource.Create($"{connectionString};Command Timeout=1;Cancellation Timeout=-1");

        public override async Task<string?> EchoAsync(string text)
        {
            await using var command = _source.CreateCommand("SELECT $1");
            command.Parameters.AddWithValue(text);
            return (string?)await command.ExecuteScalarAsync();
        }

        public override void AssertRefused(Exception? failure) =>
            Assert.Equal(SocketError.ConnectionRefused, Assert.IsType<SocketException>(GetCause(failure)).SocketErrorCode);

        public override void AssertDisconnected(Exception? failure) => Assert.IsAssignableFrom<IOException>(GetCause(failure));

        public override void AssertTimedOut(Exception? failure) => Assert.IsType<TimeoutException>(GetCause(failure));

        public override ValueTask DisposeAsync() => _source.DisposeAsync();

        private static Exception? GetCause(Exception? failure) => Assert.IsType<NpgsqlException>(failure).InnerException;
    }

    private sealed class RedisClient(string connectionString) : RealClient
    {
        private ConnectionMultiplexer? _connection;

        public override async Task<string?> EchoAsync(string text)
        {
            _connection ??= await ConnectionMultiplexer.ConnectAsync(connectionString, static options =>
            {
                (options.AsyncTimeout, options.ConnectRetry, options.ConnectTimeout) = (1000, 1, 2000);
                options.ReconnectRetryPolicy = new LinearRetry(100);
                options.HeartbeatInterval = TimeSpan.FromMilliseconds(200);
            });
            return (string?)await _connection.GetDatabase().ExecuteAsync("ECHO", text);
        }

        public override void AssertRefused(Exception? failure) =>
            Assert.Equal(ConnectionFailureType.UnableToConnect, Assert.IsType<RedisConnectionException>(failure).FailureType);

        public override void AssertDisconnected(Exception? failure) => Assert.IsType<RedisConnectionException>(failure);

        public override void AssertTimedOut(Exception? failure) => Assert.IsType<RedisTimeoutException>(failure);

        public override ValueTask DisposeAsync() => _connection?.DisposeAsync() ?? default;
    }

    private sealed class WebClient(string url) : RealClient
    {
        private readonly HttpClient _client = new(LoopbackHttp.CreateHandler()) { Timeout = TimeSpan.FromSeconds(1) };

        public override async Task<string?> EchoAsync(string text)
        {
            using var content = new StringContent(text);
            using var response = await _client.PostAsync($"{url}/echo", content);
            return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
        }

        public override void AssertRefused(Exception? failure) =>
            Assert.Equal(SocketError.ConnectionRefused, Assert.IsType<SocketException>(GetCause(failure)).SocketErrorCode);

        public override void AssertDisconnected(Exception? failure) => Assert.IsAssignableFrom<IOException>(GetCause(failure));

        public override void AssertTimedOut(Exception? failure) =>
            Assert.IsType<TimeoutException>(Assert.IsType<TaskCanceledException>(failure).InnerException);

        public override ValueTask DisposeAsync()
        {
            _client.Dispose();
            return default;
        }

        private static Exception? GetCause(Exception? failure) => Assert.IsType<HttpRequestException>(failure).InnerException;
    }
}
