using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Accounts;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Wire;

namespace Armadillo.Testing.MariaDb.Launch;

/// <summary>A server that the kit starts: its instance, the files that it and its clients read, and its database and user.</summary>
internal sealed partial class ServerLaunch(ServerOptions options)
{
    /// <summary>Prints the name of the server in an image, and then its version.</summary>
    private const string FindInImage = "for name; do command -v \"$name\" && exec \"$name\" --no-defaults --version; done; exit 127";

    private const string UsersFile = "users.sql";
    private const string ClientFile = "client.cnf";
    private const string RootPasswordFile = "root-password";

    private static readonly string[] _tlsWords = ["ssl", "tls", "transport"];

    private bool IsRoot => options.User == ServerOptions.Root;

    private bool HasDefaultTls => !options.Arguments.Select(argument => argument.Split('=')[0])
        .Any(option => _tlsWords.Any(word => option.Contains(word, StringComparison.OrdinalIgnoreCase)));

    private string[] ImageExecutables => options.Executable is null ? ["mariadbd", "mysqld"] : [options.Executable];

    public InstanceSpec CreateSpec()
    {
        var installed = options.Image is null ? ProgramSearch.FindServer(options.Executable ?? "mariadbd") : null;

        // No Unix socket: its path could not have more than about 100 characters.
        var server = new ServerSpec("/bin/sh", ["--port={port}", "--datadir={data}", "--socket=", .. options.Arguments])
        {
            Name = options.Name,
            ResetDataDirectory = false,
            Container = options.Image is null ? null : new ContainerSpec(options.Image),

            // The log line is the faster sign, but the spec's options may send it elsewhere.
            Readiness = options.Arguments.Any(argument => LogOption().IsMatch(argument))
                ? Condition.When("the server takes clients", TryLogInAsync)
                : Condition.LogLine(@"(^|ready for connections\. )Version: .* port: [1-9]").Then(Condition.Tcp()),
        }.ToInstanceSpec();
        ProgramQuestion[] questions = installed is null
            ? [new("/bin/sh", ["-c", FindInImage, "sh", .. ImageExecutables])]
            : [new(installed, "--no-defaults", "--version")];
        return server with
        {
            Scheme = "mysql",
            CreateProtocol = () => new MariaDbProtocol { HasDefaultTls = HasDefaultTls },
            IsRoutineLogLine = static line => line.Contains(" [Note] ", StringComparison.Ordinal),
            Questions = answers => answers.Count == 0 ? questions : [],

            // An image of the user's choice may hold a build with a sanitizer, which nothing would notice.
            Stop = server.Stop with { Prepare = PrepareStopAsync, MayKillAtEnd = options.Image is null or ServerOptions.DefaultImage },
            Arguments = CreateArguments,
            Prepare = async (plan, cancellationToken) =>
            {
                await WriteFilesAsync(plan, cancellationToken).ConfigureAwait(false);
                if (FindCacheKey(plan, installed) is { } key)
                {
                    await new InitialData(plan.Self.Directories, options.CacheDirectory)
                        .OfferAsync(key, ServerCommandLine.GetParameters(CreateArguments(plan)), cancellationToken).ConfigureAwait(false);
                }
            },
            Access = plan => CreateLogin(plan, options.User, options.Password ?? SecretFile.ReadPassword(plan)).ToAccess(options.Database),
        };

        IReadOnlyList<string> CreateArguments(PlanContext plan) =>
        [
            .. ServerCommandLine.Create(
                GetProduct(plan),
                installed ?? plan.Answers[0].Output.Split('\n')[0],
                options,
                plan.Self.Directories,
                GetRootSecretPath(plan, UsersFile)),
            .. TurnsTlsOff(plan) ? ["--skip-ssl"] : Array.Empty<string>(),
            .. plan.Answers.SelectMany(answer => ServerCommandLine.GetCollationOptions(answer.Output)),
            .. server.Arguments(plan),
            $"--bind-address={plan.Self.ListenAddress}",
        ];
    }

    public ServerContext GetContext(Instance server)
    {
        var clientOptions = GetRootSecretPath(new PlanContext(server.Plan.Allocation, [], server.Directories.Root), ClientFile);
        return new ServerContext(server, ServerCommandLine.GetProduct(server.Plan.Arguments))
        {
            IsSuperuser = options.IsSuperuser,
            GetAdministrator = () => GetAdministrator(server),
            AdministratorOptionsPath = clientOptions,
            MigrationOptionsPath = clientOptions,
            Executable = options.Executable,
            CopyPrefix = options.Database.StartsWith("test_", StringComparison.OrdinalIgnoreCase) ? "copy_" : "test_",
        };
    }

    /// <summary>Caches the data directory as it was before the first start.</summary>
    public Task KeepInitialDataAsync(ServerContext server, CancellationToken cancellationToken) =>
        new InitialData(server.Instance.Directories, options.CacheDirectory).KeepAsync(cancellationToken);

    /// <summary>Creates the main database and its user.</summary>
    public async Task CreateDatabaseAsync(ServerContext server, CancellationToken cancellationToken)
    {
        IgnoredOptions.ThrowIfAny(server.Instance);
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        await session.ExecuteAsync($"CREATE DATABASE {SqlText.Quote(options.Database)}", cancellationToken).ConfigureAwait(false);
        if (!IsRoot)
        {
            var account = new Account(options.User);
            await account.CreateAsync(session, server.Instance.Plan.DirectAccess["password"], cancellationToken).ConfigureAwait(false);
            await (options.IsSuperuser
                ? account.GrantEverythingAsync(session, cancellationToken)
                : account.GrantAsync(session, options.Database, cancellationToken)).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Since 11.4, MariaDB offers TLS without any option, and clients accept the offer. MySQL keeps it, because its default authentication
    /// fails without TLS unless the client has an option for that. The link decrypts it there.
    /// </summary>
    private bool TurnsTlsOff(PlanContext plan) => plan.ObservesConnections && !GetProduct(plan).IsMySql && HasDefaultTls;

    [GeneratedRegex(@"^--(loose.)?(log.error|syslog|silent.startup|lc.messages)", RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase)]
    private static partial Regex LogOption();

    private async ValueTask<(bool IsMet, string Detail)> TryLogInAsync(ConditionContext context, CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(GetAdministrator((Instance)context.Target), cancellationToken).ConfigureAwait(false);
        await session.DisposeAsync().ConfigureAwait(false);
        return (true, "connected");
    }

    private Task PrepareStopAsync(IInstanceInfo instance, CancellationToken cancellationToken)
    {
        var server = GetContext((Instance)instance);
        return server.Product.IsMySql ? IdleConnections.CloseAsync(server, cancellationToken) : Task.CompletedTask;
    }

    private string? FindCacheKey(PlanContext plan, string? installed)
    {
        var product = GetProduct(plan);
        var isDefaultServer = installed is not null && options.Executable is null;
        List<string?> programs = isDefaultServer ? [] : [.. plan.Answers.Select(answer => answer.Output)];
        if (installed is null)
        {
            // An engine without the network of this machine may have other files too, and the script would copy in vain.
            programs.Add(plan.Self.ListenAddress == "127.0.0.1" ? plan.Self.ImageId : null);
        }
        else
        {
            programs.Add(InitialData.IdentifyProgram(installed, mayBeScript: false));
            programs.Add(product.IsMySql ? "" : InitialData.IdentifyProgram(ServerCommandLine.FindInstaller(options), mayBeScript: true));
        }

        return InitialData.FindKey(product, programs, options.Arguments);
    }

    private string GetAdministrator(Instance server)
    {
        var connectionString = server.Plan.DirectAccess["connectionString"];
        if (IsRoot)
        {
            return connectionString;
        }

        var password = File.ReadAllText(Path.Combine(server.Directories.Root, RootPasswordFile));
        return (Login.Parse(connectionString) with { User = ServerOptions.Root, Password = password }).ToConnectionString(database: "");
    }

    private Product GetProduct(PlanContext plan) => plan.Answers switch
    {
        [] => Product.MariaDb,
        [{ ExitCode: 0 } answer] when answer.Output.Contains("-MariaDB", StringComparison.Ordinal) => Product.MariaDb,
        [{ ExitCode: 0 } answer] when answer.Output.Contains("  Ver ", StringComparison.Ordinal) => Product.MySql,
        [var answer, ..] => throw new SpecException(
            "MariaDb",
            [
                (options.Image is null
                    ? $"Executable '{options.Executable}' is not a working server of MariaDB or MySQL."
                    : $"Image '{options.Image}' has no working {string.Join(" or ", ImageExecutables)}.")
                + $" With --version, the exit code is {answer.ExitCode} and the output is '{$"{answer.Output} {answer.Errors}".Trim()}'.",
            ]),
    };

    private Login CreateLogin(PlanContext plan, string user, string password) =>
        new(plan.Self.Address.Trim('[', ']'), plan.Self.Port, user, password) { RetrievesPublicKey = GetProduct(plan).IsMySql };

    /// <summary>Returns the path of a file that contains root's password.</summary>
    private string GetRootSecretPath(PlanContext plan, string name) => IsRoot && options.Password is not null
        ? SecretFile.GetUserSecretPath(plan, name)
        : Path.Combine(plan.Self.Directories.Root, name);

    private async Task WriteFilesAsync(PlanContext plan, CancellationToken cancellationToken)
    {
        var product = GetProduct(plan);
        var password = options.Password ?? await SecretFile.CreatePasswordAsync(plan, cancellationToken).ConfigureAwait(false);
        if (!IsRoot)
        {
            password = RandomNumberGenerator.GetHexString(32, lowercase: true);
            await SecretFile.WriteAsync(GetRootSecretPath(plan, RootPasswordFile), password, cancellationToken).ConfigureAwait(false);
        }

        // The installed users have no password. root@localhost stays, because dumps name it as the definer of views and routines.
        var users = $"""
            SET NAMES utf8mb4, sql_mode = '';
            DROP USER IF EXISTS root@'127.0.0.1', root@'::1';
            ALTER USER root@localhost {Account.Identify(product, password)};
            CREATE USER root@'%' {Account.Identify(product, password)};
            GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;

            """;
        var clientOptions = CreateLogin(plan, ServerOptions.Root, password).ToOptionFile(product);
        await SecretFile.WriteAsync(GetRootSecretPath(plan, UsersFile), users, cancellationToken).ConfigureAwait(false);
        await SecretFile.WriteAsync(GetRootSecretPath(plan, ClientFile), clientOptions, cancellationToken).ConfigureAwait(false);
    }
}
