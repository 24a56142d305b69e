using System.Globalization;
using System.Security.Cryptography;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Postgres.Commands;

/// <summary>The applications that <c>armadillo app</c> has created on the running server. Each method returns what to print.</summary>
internal sealed class ManagedApplications(KitServers<PostgresServer> servers) : IDisposable
{
    private readonly SemaphoreSlim _lock = new(1);
    private readonly List<PostgresApplication> _applications = [];

    /// <summary>Runs one command at a time.</summary>
    public async Task<string> RunAsync(Func<Task<string>> commandAsync, CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // The list shows a crashed application. It must not keep the others from being managed.
            servers.Only.Topology.CrashReports.Accept();
            return await commandAsync().ConfigureAwait(false);
        }
        finally
        {
            _lock.Release();
        }
    }

    public string List() => _applications.Count == 0
        ? "There is no application. Create one with: armadillo app create NAME FILE"
        : string.Join('\n', _applications.Select(application =>
            $"{application.Spec.Name,-20} {application.State.ToString().ToLowerInvariant(),-10} {application.Address}"));

    public async Task<string> CreateAsync(string name, string path, int? port, Account account, CancellationToken cancellationToken)
    {
        var file = ApplicationFile.Read(path);
        if (file.CreateAccount is null != (account.Email.Length == 0))
        {
            throw new InvalidOperationException(file.CreateAccount is null
                ? $"{path} has no command 'createAccount', so the account cannot be created."
                : $"{path} creates a first account. Give its address with --account-email.");
        }

        var password = account.Password.Length > 0 ? account.Password : RandomNumberGenerator.GetHexString(24, lowercase: true);
        var variables = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["ACCOUNT_EMAIL"] = account.Email,
            ["ACCOUNT_NAME"] = account.Name.Length > 0 ? account.Name : account.Email,
            ["ACCOUNT_PASSWORD"] = password,
        };
        var spec = file.ToSpec(name, Path.GetDirectoryName(path)!, port) with
        {
            Account = file.CreateAccount is { } command ? (command, variables) : null,
        };
        var application = await servers.Only.StartApplicationAsync(spec, cancellationToken).ConfigureAwait(false);
        _applications.Add(application);
        var isPasswordNew = spec.Account is not null && account.Password.Length == 0;
        return Describe(application) + (isPasswordNew ? $"\nThe password of {account.Email} is {password}" : "");
    }

    /// <summary>Starts it on the port that it had.</summary>
    public async Task<string> StartAsync(string name, CancellationToken cancellationToken)
    {
        var application = Find(name);
        await application.StartAsync(GetPort(application), cancellationToken).ConfigureAwait(false);
        return Describe(application);
    }

    public async Task<string> StopAsync(string name, CancellationToken cancellationToken)
    {
        await Find(name).StopAsync(cancellationToken).ConfigureAwait(false);
        return $"{name} is stopped.";
    }

    /// <summary>Starts it on another port. If that fails, it is as it was.</summary>
    public async Task<string> MoveAsync(string name, int port, CancellationToken cancellationToken)
    {
        var application = Find(name);
        var (oldPort, wasRunning) = (GetPort(application), application.State is ApplicationState.Running or ApplicationState.Unhealthy);
        await application.StopAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await application.StartAsync(port, cancellationToken).ConfigureAwait(false);
        }
        catch when (wasRunning)
        {
            await application.StartAsync(oldPort, CancellationToken.None).ConfigureAwait(false);
            throw;
        }

        return Describe(application);
    }

    public async Task<string> RebuildAsync(string name, bool migrates, CancellationToken cancellationToken)
    {
        var application = Find(name);
        await application.RebuildAsync(migrates, cancellationToken).ConfigureAwait(false);
        return Describe(application);
    }

    public async Task<string> DeleteAsync(string name, CancellationToken cancellationToken)
    {
        var application = Find(name);
        await application.DeleteAsync(cancellationToken).ConfigureAwait(false);
        _applications.Remove(application);
        return $"{name} is deleted.";
    }

    public void Dispose() => _lock.Dispose();

    /// <exception cref="FormatException">It is no port for an application.</exception>
    public static int ParsePort(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port is >= 1024 and <= 65535
            ? port
            : throw new FormatException($"The port is '{text}'; it must be 1024 to 65535.");

    private static int GetPort(PostgresApplication application) => application.Instance!.Endpoint!.Port;

    private static string Describe(PostgresApplication application) => $"{application.Spec.Name} is running at {application.Address}";

    private PostgresApplication Find(string name) => _applications.Find(application => application.Spec.Name == name)
        ?? throw new KeyNotFoundException($"No application is named '{name}'. "
            + $"There are: {string.Join(", ", _applications.Select(application => application.Spec.Name).DefaultIfEmpty("none"))}.");
}

/// <summary>The first account of an application. What the caller has not given is empty.</summary>
internal sealed record Account(string Email, string Name, string Password);
