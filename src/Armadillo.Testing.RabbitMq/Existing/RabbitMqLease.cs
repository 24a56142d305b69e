using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Protocol;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.RabbitMq.Existing;

/// <summary>What a spec asks of an existing server. Names and the password are null unless the spec has chosen them.</summary>
internal sealed class LeaseRequest
{
    public required Login Administrator { get; init; }

    public required string? User { get; init; }

    public required string? Password { get; init; }

    public required string? VirtualHost { get; init; }

    public required IReadOnlyList<string> Plugins { get; init; }

    /// <summary>The definitions for the virtual host; null for none.</summary>
    public required JsonObject? Definitions { get; init; }
}

/// <summary>The user and the virtual hosts that one topology has created on an existing server.</summary>
internal sealed class RabbitMqLease : IServerLease
{
    private static readonly TimeSpan _reportTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan _reportPollInterval = TimeSpan.FromMilliseconds(500);

    private readonly LeaseName _name = LeaseName.Create();
    private readonly List<string> _notes = [];
    private Login _user;
    private string _virtualHost;
    private AmqpConnection? _lock;

    private RabbitMqLease(LeaseRequest request)
    {
        var password = request.Password ?? RandomNumberGenerator.GetHexString(32, lowercase: true);
        _user = new Login(request.Administrator.Endpoint, request.Administrator.ManagementUrl, request.User ?? _name.Text, password);
        _virtualHost = request.VirtualHost ?? _name.Text;
        Api = new ManagementApi(request.Administrator) { Scope = _virtualHost };
    }

    public IReadOnlyDictionary<string, string> Access => _user.Describe(_virtualHost);

    public IReadOnlyList<string> Notes => _notes;

    /// <summary>The API as the administrator, with the scope of the default virtual host.</summary>
    public ManagementApi Api { get; }

    public static async Task<IServerLease> AcquireAsync(LeaseRequest request, CancellationToken cancellationToken)
    {
        var lease = new RabbitMqLease(request);
        var hasBegun = false;
        try
        {
            await lease.CheckServerAsync(request, cancellationToken).ConfigureAwait(false);
            var notes = await LeaseLock.RemoveAbandonedAsync(request.Administrator, lease.Api, cancellationToken).ConfigureAwait(false);
            lease._notes.AddRange(notes);
            hasBegun = true;
            await lease.CreateAsync(request, cancellationToken).ConfigureAwait(false);
            return lease;
        }
        catch
        {
            // The first failure says more than that of the cleanup.
            await (hasBegun ? lease.DisposeAsync().AsTask() : Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            lease.Api.Dispose();
            throw;
        }
    }

    /// <summary>Creates the virtual host of a test, and returns its name.</summary>
    public async Task<string> CreateTestHostAsync(string suffix, CancellationToken cancellationToken)
    {
        await ThrowIfUserWasReplacedAsync(cancellationToken).ConfigureAwait(false);
        var name = $"{_name.Text}-{suffix}";
        await CreateVirtualHostAsync(name, cancellationToken).ConfigureAwait(false);
        return name;
    }

    public async Task DeleteTestHostAsync(string name, CancellationToken cancellationToken)
    {
        if (await _name.OwnsAsync(Api, "vhosts", name, cancellationToken).ConfigureAwait(false))
        {
            await Api.DeleteAsync(["vhosts", name], cancellationToken).ConfigureAwait(false);
        }
    }

    /// <exception cref="InvalidOperationException">The default virtual host or the user is gone, or may be somebody else's.</exception>
    public async Task ThrowIfReplacedAsync(CancellationToken cancellationToken)
    {
        if (!await _name.OwnsAsync(Api, "vhosts", _virtualHost, cancellationToken).ConfigureAwait(false))
        {
            throw new InvalidOperationException(LeaseName.DescribeDoubt("virtual host", _virtualHost));
        }

        await ThrowIfUserWasReplacedAsync(cancellationToken).ConfigureAwait(false);
    }

    public Task<List<string>> ListVirtualHostsAsync(CancellationToken cancellationToken) =>
        _name.ListVirtualHostsAsync(Api, cancellationToken);

    public async ValueTask DisposeAsync()
    {
        try
        {
            _notes.AddRange(await _name.DeleteAllAsync(Api, CancellationToken.None).ConfigureAwait(false));
        }
        finally
        {
            Api.Dispose();
            if (_lock is not null)
            {
                await _lock.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    private static InvalidOperationException Exists(string kind, string name) => new($"The {kind} '{name}' exists already.");

    private async Task ThrowIfUserWasReplacedAsync(CancellationToken cancellationToken)
    {
        if (!await _name.OwnsAsync(Api, "users", _user.User, cancellationToken).ConfigureAwait(false))
        {
            throw new InvalidOperationException(LeaseName.DescribeDoubt("user", _user.User));
        }
    }

    /// <summary>Creates something under the name that the spec asks for, or else under the unique name of the lease.</summary>
    private async Task<string> CreateNamedAsync(
        string kind, string name, Func<string, Task<bool>> tryCreateAsync, CancellationToken cancellationToken)
    {
        var isClaimed = name == _name.Text
            || await LeaseLock.TryClaimAsync(_name, _lock!, $"{kind} {name}", Api, cancellationToken).ConfigureAwait(false);
        if (isClaimed && await tryCreateAsync(name).ConfigureAwait(false))
        {
            return name;
        }

        _notes.Add($"the {kind} '{name}' belongs to others on this server, so the tests get one with a unique name");
        return await tryCreateAsync(_name.Text).ConfigureAwait(false) ? _name.Text : throw Exists(kind, _name.Text);
    }

    private async Task CheckServerAsync(LeaseRequest request, CancellationToken cancellationToken)
    {
        try
        {
            await Api.ListAsync(["users"], cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is HttpRequestException or JsonException or InvalidOperationException)
        {
            throw new InvalidOperationException(
                $"The management API at {request.Administrator.ManagementUrl} cannot be used: {e.Message.TrimEnd('.')}. The kit needs the "
                + "plugin rabbitmq_management and a user with the tag administrator; ?management=PORT_OR_URL names another address.",
                e);
        }

        if (request.Plugins.Count > 0
            && await FindMissingPluginsAsync(request.Plugins, cancellationToken).ConfigureAwait(false) is [_, ..] missing)
        {
            throw new InvalidOperationException(
                $"The server does not report these Plugins as enabled: {string.Join(", ", missing)}. "
                + "Enable them there; the kit does not change the configuration of an existing server.");
        }
    }

    /// <summary>A node reports every five seconds, at first while its plugins are starting. So only a second report is proof.</summary>
    private async Task<List<string>> FindMissingPluginsAsync(IReadOnlyList<string> plugins, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(_reportTimeout, TimeProvider.System);
        var uptimes = new HashSet<string>();
        while (true)
        {
            // Unlike the list of enabled plugins, that of the running applications has those that others depend on.
            var nodes = await Api.ListAsync(["nodes"], cancellationToken).ConfigureAwait(false);
            var enabled = nodes.SelectMany(node => (node["enabled_plugins"] as JsonArray ?? []).Select(plugin => $"{plugin}")
                .Concat((node["applications"] as JsonArray ?? []).Select(application => $"{application?["name"]}")));
            var missing = plugins.Except(enabled).ToList();
            uptimes.UnionWith(nodes.Select(node => node["uptime"]?.ToString()).OfType<string>().Take(1));
            if (missing.Count == 0 || uptimes.Count > 1 || deadline.HasPassed)
            {
                return missing;
            }

            await Task.Delay(_reportPollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task CreateAsync(LeaseRequest request, CancellationToken cancellationToken)
    {
        _lock = await LeaseLock.TakeAsync(_name, request.Administrator, Api, cancellationToken).ConfigureAwait(false);
        _user = Rename(await CreateNamedAsync(
            "user", _user.User, name => _name.TryCreateUserAsync(Api, Rename(name), cancellationToken), cancellationToken)
            .ConfigureAwait(false));
        Api.Scope = _virtualHost = await CreateNamedAsync(
            "virtual host", _virtualHost, name => _name.TryCreateVirtualHostAsync(Api, name, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        await Api.GrantAllAsync(_virtualHost, _user.User, cancellationToken).ConfigureAwait(false);
        await Api.GrantAllAsync(_virtualHost, request.Administrator.User, cancellationToken).ConfigureAwait(false);
        if (request.Definitions is { } definitions)
        {
            DefinitionLinks.ThrowIfOutside(definitions, _virtualHost);
            await DefinitionImport.RunAsync(Api, definitions, cancellationToken).ConfigureAwait(false);
        }

        Login Rename(string name) => new(_user.Endpoint, _user.ManagementUrl, name, _user.Password);
    }

    private async Task CreateVirtualHostAsync(string name, CancellationToken cancellationToken)
    {
        if (!await _name.TryCreateVirtualHostAsync(Api, name, cancellationToken).ConfigureAwait(false))
        {
            throw Exists("virtual host", name);
        }

        await Api.GrantAllAsync(name, _user.User, cancellationToken).ConfigureAwait(false);
    }
}
