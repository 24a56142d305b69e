using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace Armadillo.Testing.Redis;

/// <summary>Sends single commands, so that the client library of the tests, whatever its version, is the only one in the process.</summary>
internal static class RedisConnection
{
    public static async Task<string?> ExecuteAsync(Uri endpoint, string? password, int database, IReadOnlyList<string> command, CancellationToken cancellationToken)
    {
        using var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(endpoint.Host, endpoint.Port, cancellationToken).ConfigureAwait(false);
        var stream = client.GetStream();
        IReadOnlyList<string>[] commands = [.. password is null ? [] : new[] { new[] { "AUTH", password } }, ["SELECT", database.ToString(CultureInfo.InvariantCulture)], command];
        await stream.WriteAsync((byte[])[.. commands.SelectMany(Encode)], cancellationToken).ConfigureAwait(false);
        using var reader = new BinaryReader(new BufferedStream(stream), Encoding.UTF8);
        return await Task.Run(() => commands.Select(_ => ReadAnswer(reader)).ToList()[^1], cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private static byte[] Encode(IReadOnlyList<string> words) => Encoding.UTF8.GetBytes(
        string.Create(CultureInfo.InvariantCulture, $"*{words.Count}\r\n{string.Concat(words.Select(word => $"${Encoding.UTF8.GetByteCount(word)}\r\n{word}\r\n"))}"));

    /// <summary>Reads an answer of the protocol RESP 2.</summary>
    private static string? ReadAnswer(BinaryReader reader)
    {
        var line = ReadLine(reader);
        switch (line[0])
        {
            case '-':
                throw new InvalidOperationException($"Redis: {line[1..]}");
            case '$' when ParseNumber(line) < 0:
            case '*' when ParseNumber(line) < 0:
                return null;
            case '$':
                var text = Encoding.UTF8.GetString(reader.ReadBytes(ParseNumber(line)));
                _ = ReadLine(reader);
                return text;
            case '*':
                return string.Join('\n', Enumerable.Range(0, ParseNumber(line)).Select(_ => ReadAnswer(reader)).ToList());
            default:
                return line[1..];
        }
    }

    private static int ParseNumber(string line) => int.Parse(line.AsSpan(1), CultureInfo.InvariantCulture);

    private static string ReadLine(BinaryReader reader)
    {
        var bytes = new List<byte>();
        while (reader.ReadByte() is var next && next != '\n')
        {
            bytes.Add(next);
        }

        return Encoding.UTF8.GetString([.. bytes]).TrimEnd('\r');
    }
}
