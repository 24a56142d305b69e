using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Tool.Tests;

/// <content><c>armadillo app</c>.</content>
public sealed partial class CommandTests
{
    private const string Server = """
        const fs = require('fs');
        const version = fs.readFileSync('version.txt', 'utf8');
        if (version === 'broken') throw new Error('this version does not start');
        const query = sql => require('child_process').execFileSync('psql', [process.env.DATABASE_URL, '-XAtc', sql]).toString().trim();
        require('http').createServer((request, response) => {
          if (request.url === '/crash') process.exit(7);
          if (request.url === '/upload') fs.writeFileSync('upload.txt', 'kept');
          response.end([
            version, fs.existsSync('upload.txt'), query('SELECT count(*) FROM migrations'), query('SELECT * FROM accounts'),
            /ACCOUNT/.test(fs.readFileSync('.env', 'utf8')),
          ].join(' '));
        }).listen(process.env.PORT, process.env.HOST);
        """;

    private const string Description = """
        {
          "start": ["node", "server.js"], // as in package.json
          "migrate": ["psql", "{directUrl}", "-c", "CREATE TABLE IF NOT EXISTS migrations (); INSERT INTO migrations DEFAULT VALUES"],
          "createAccount": ["psql", "{directUrl}", "-f", "account.sql"],
          "keep": ["upload.txt"],
        }
        """;

    private const string AccountScript = """
        \getenv email ACCOUNT_EMAIL
        \getenv name ACCOUNT_NAME
        \getenv password ACCOUNT_PASSWORD
        CREATE TABLE accounts AS SELECT :'email'::text AS email, :'name'::text AS name, :'password'::text AS password;
        """;

    [Fact]
    [Needs("postgres", "node")]
    public async Task An_application_is_created_moved_rebuilt_and_deleted()
    {
        const string Account = "ann@example.org|Ann O'Neil|s3cret word";
        var folder = Directory.CreateDirectory(Path.Combine(_root, "blog")).FullName;
        var file = Path.Combine(folder, "app.json");
        await File.WriteAllTextAsync(file, Description.ReplaceLineEndings("\r\n"), Encoding.Unicode);
        (string, string)[] files = [("server.js", Server), ("account.sql", AccountScript), ("version.txt", "1"), (".env", "A=b")];
        Array.ForEach(files, entry => File.WriteAllText(Path.Combine(folder, entry.Item1), entry.Item2));
        using var http = new HttpClient();
        Assert.Equal(0, (await RunAsync("up", "postgres", "--detach")).ExitCode);
        Assert.Contains("--account-email", (await RunAsync("app", "create", "blog", file)).Error, StringComparison.Ordinal);

        var address = GetAddress(await RunAsync(Start(
            ToolPath,
            new Dictionary<string, string> { ["ACCOUNT_PASSWORD"] = "s3cret word" },
            ["app", "create", "blog", file, "--account-email", "ann@example.org", "--account-name", "Ann O'Neil"])));
        Assert.Equal($"1 true 1 {Account} false", await http.GetStringAsync(new Uri(address, "upload")));
        Assert.Contains("app rebuild blog", (await RunAsync("db", "rebuild", "blog")).Error, StringComparison.Ordinal);

        await File.WriteAllTextAsync(Path.Combine(folder, "version.txt"), "broken");
        var failed = await RunAsync("app", "rebuild", "blog", "--migrate");
        Assert.Contains("this version does not start", failed.Error, StringComparison.Ordinal);
        Assert.Equal($"1 true 1 {Account} false", await http.GetStringAsync(address));
        await File.WriteAllTextAsync(Path.Combine(folder, "version.txt"), "2");
        Assert.Equal(address, GetAddress(await RunAsync("app", "rebuild", "blog", "--migrate")));
        Assert.Equal($"2 true 2 {Account} false", await http.GetStringAsync(address));

        using var occupant = new TcpListener(IPAddress.Loopback, 0);
        occupant.Start();
        Assert.NotEqual(0, (await RunAsync("app", "port", "blog", $"{((IPEndPoint)occupant.LocalEndpoint).Port}")).ExitCode);
        Assert.Equal($"2 true 2 {Account} false", await http.GetStringAsync(address));

        // The port of a second application is one that is known to be free when that has stopped.
        var second = await RunAsync("app", "create", "wiki", file, "--account-email", "bo@example.org");
        var freeAddress = GetAddress(second);
        Assert.EndsWith($"|{second.Output.Trim().Split(' ')[^1]} false", await http.GetStringAsync(freeAddress), StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("app", "stop", "wiki")).ExitCode);
        Assert.Equal(freeAddress, GetAddress(await RunAsync("app", "port", "blog", $"{freeAddress.Port}")));
        Assert.Contains("in use by 'blog'", (await RunAsync("app", "start", "wiki")).Error, StringComparison.Ordinal);

        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetStringAsync(new Uri(freeAddress, "crash")));
        Assert.Equal(0, (await RunAsync("app", "delete", "wiki")).ExitCode);
        Assert.Matches("^blog +crashed +http://[^\n]+$", (await RunAsync("app", "list")).Output.Trim());
        Assert.Equal(freeAddress, GetAddress(await RunAsync("app", "start", "blog")));
        Assert.Equal($"2 true 2 {Account} false", await http.GetStringAsync(freeAddress));
        Assert.DoesNotContain("wiki", (await RunAsync("db", "list")).Output, StringComparison.Ordinal);

        foreach (var (text, problem) in new[] { ("{}", "start"), ("{ \"start\": [] }", "a command is"), ("{ \"strat\": 1 }", "strat") })
        {
            await File.WriteAllTextAsync(file, text);
            Assert.Contains(problem, (await RunAsync("app", "create", "bad", file)).Error, StringComparison.Ordinal);
        }
    }

    private static Uri GetAddress((int ExitCode, string Output, string Error) result)
    {
        Assert.Equal((0, ""), (result.ExitCode, result.Error));
        return new Uri(HttpAddress().Match(result.Output).Value);
    }

    [GeneratedRegex(@"http://\S+")]
    private static partial Regex HttpAddress();
}
