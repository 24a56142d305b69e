using System.Collections.Concurrent;
using Armadillo.Testing.ForeignServers;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.Memory;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Primitives;

namespace Armadillo.Testing.AspNetCore.Configuration;

/// <summary>
/// Puts the values of the fixture above all sources of one application, and refuses the connection strings that are left. Only what test
/// code states itself ranks higher, with <c>UseSetting</c> and <c>AddInMemoryCollection</c>, and what the application derives from them.
/// </summary>
internal sealed class ApplicationConfiguration
{
    private readonly FixtureSettings _settings;
    private readonly IWebHostBuilder _webHost;
    private readonly ApplicationWatch _watch;
    private readonly Dictionary<string, string> _fixtureValues = new(StringComparer.OrdinalIgnoreCase);
    private readonly ConcurrentDictionary<string, string?> _testValues = new(StringComparer.OrdinalIgnoreCase);
    private readonly ConcurrentDictionary<string, ReadValue> _readValues = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>What <c>GetSetting</c> returns without a call of <c>UseSetting</c>.</summary>
    private readonly IConfiguration _inherited = new ConfigurationBuilder().AddEnvironmentVariables("ASPNETCORE_").Build();
    private List<IConfigurationSource> _applicationSources = [];
    private volatile bool _isChecked;
    private volatile string? _refusal;
    private volatile Func<IConfigurationRoot>? _getRoot;

    /// <summary>Must be created before test code configures the builder.</summary>
    public ApplicationConfiguration(FixtureSettings settings, IWebHostBuilder webHost, ApplicationWatch watch)
    {
        _settings = settings;
        _webHost = webHost;
        _watch = watch;
        webHost.ConfigureAppConfiguration((_, configuration) =>
        {
            _applicationSources = [.. configuration.Sources];
            if (configuration is ConfigurationManager manager)
            {
                RefuseIfOwnValueWasVisible(manager);
            }
        });
    }

    public void AddFixtureSettings()
    {
        foreach (var (key, value) in _settings.Resolve())
        {
            _fixtureValues[key] = value;
            if (!HasSetting(key))
            {
                _webHost.UseSetting(key, value);
            }
        }
    }

    public void AddTestSources(IEnumerable<IConfigurationSource> sources)
    {
        foreach (var (key, value) in sources.OfType<MemoryConfigurationSource>().SelectMany(source => source.InitialData ?? []))
        {
            SetTestValue(key, value);
        }
    }

    public IHost Build(IHostBuilder host)
    {
        HostBuilderMethod.UpdateArguments(host, key => TryGetReplacement(key, out var value) ? value : null);
        host.ConfigureAppConfiguration((context, configuration) =>
        {
            AddTestSources(configuration.Sources.Except(_applicationSources));
            _getRoot = () => (IConfigurationRoot)context.Configuration;
            configuration.Add(new TopSource(this, _getRoot));
        });
        host.ConfigureServices((context, _) =>
        {
            RefuseUnreplaced((IConfigurationRoot)context.Configuration);
            _isChecked = true;
        });
        return EarlyConfiguration.Build(host, _webHost, StayOnTop);
    }

    public IEnumerable<ConfiguredValue> ListValues() => _getRoot is null ? [] : Describe(_getRoot()).List();

    /// <summary>Returns whether the fixture or a test has set a key.</summary>
    public bool IsSetByTest(string key) => _fixtureValues.ContainsKey(key) || _testValues.ContainsKey(key) || HasSetting(key);

    public void ThrowIfRefused()
    {
        if (_refusal is not null)
        {
            throw new InvalidOperationException(_refusal);
        }
    }

    private static IEnumerable<string> ListKeys(IConfigurationSection section) =>
        section.GetChildren().SelectMany(child => ListKeys(child).Prepend(child.Path));

    private static string? FindConfigured(IConfigurationRoot configuration, string key)
    {
        foreach (var provider in configuration.Providers.Where(provider => provider is not TopSource).Reverse())
        {
            if (provider.TryGet(key, out var value))
            {
                return value;
            }
        }

        return null;
    }

    /// <summary>UseConfiguration copies a whole file into the settings, and that may be the application's own.</summary>
    private static bool IsInFile(IConfigurationRoot configuration, string key, string value) =>
        configuration.Providers.OfType<FileConfigurationProvider>().Any(file => file.TryGet(key, out var stored) && stored == value);

    private static bool IsDerived(string key, string? written, string? address) =>
        written is not null && address is not null && new ConfiguredValue(key, written, ValueOrigin.Application).IsDerivedFrom(address);

    private ConfiguredValues Describe(IConfigurationRoot configuration) => new(configuration, (key, value) =>
    {
        if (_settings.IsKept(key))
        {
            return ValueOrigin.Allowed;
        }

        var isOfTest = value == _testValues.GetValueOrDefault(key) || (HasSetting(key) && value == _webHost.GetSetting(key));
        return isOfTest && !IsInFile(configuration, key, value) ? ValueOrigin.Test : ValueOrigin.Application;
    });

    /// <summary>Returns the same object for as long as the value stays, so that the watch judges it once.</summary>
    private ConfiguredValue? FindReadValue(IConfigurationRoot configuration, string key)
    {
        var earlier = _readValues.GetValueOrDefault(key);
        var portKey = earlier is null ? ConfigurationKeys.FindPortKey(key) : earlier.PortKey;
        var state = (configuration[key], portKey is null ? null : configuration[portKey], _settings.AllowedCount);
        if (earlier is not null && earlier.State == state)
        {
            return earlier.Value;
        }

        var value = Describe(configuration).Find(key);
        _readValues[key] = new ReadValue(portKey, state, value);
        return value;
    }

    /// <summary>A value may keep its text, and still have another origin now.</summary>
    private void SetTestValue(string key, string? value)
    {
        _testValues[key] = value;
        _readValues.Clear();
    }

    /// <summary>The manager reports each new source before the application can read from it.</summary>
    private void StayOnTop(ConfigurationManager manager)
    {
        _getRoot = () => manager;
        AddSource();
        ChangeToken.OnChange(((IConfiguration)manager).GetReloadToken, AddSource);

        void AddSource()
        {
            // Moving the earlier source would reload all others.
            if (manager.Sources is not [.., TopSource])
            {
                manager.Sources.Add(new TopSource(this, () => manager));
            }
        }
    }

    private bool HasSetting(string key) => _webHost.GetSetting(key) != _inherited[key];

    private bool TryGetReplacement(string key, out string? value)
    {
        value = null;
        var isOfFixture = _fixtureValues.ContainsKey(key);
        if (!isOfFixture && !FixtureSettings.IsConnectionString(key))
        {
            return false;
        }

        if (_testValues.TryGetValue(key, out value))
        {
            return true;
        }

        value = _webHost.GetSetting(key);
        return isOfFixture || HasSetting(key);
    }

    private bool IsUnreplaced(IConfigurationRoot configuration, string key)
    {
        if (_settings.IsKept(key))
        {
            return false;
        }

        if (!TryGetReplacement(key, out var replacement))
        {
            return !string.IsNullOrWhiteSpace(FindConfigured(configuration, key));
        }

        // A change with += reaches every source, including those of files.
        return !string.IsNullOrWhiteSpace(replacement) && IsInFile(configuration, key, replacement) && !Extends(key, replacement);
    }

    private bool Extends(string key, string value) => _fixtureValues.GetValueOrDefault(key) is { Length: > 0 } own
        && value != own && value.StartsWith(own, StringComparison.Ordinal);

    /// <summary>Returns what the application has made of an address of the fixture, as by appending an option; null for nothing.</summary>
    private string? FindDerivedValue(IConfigurationRoot configuration, string key, string? address)
    {
        // The files of the application are not derived from anything, even if they name the same existing server.
        var written = configuration.Providers.OfType<MemoryConfigurationProvider>()
            .Select(provider => provider.TryGet(key, out var value) ? value : null)
            .LastOrDefault(value => value is not null && value != address && value != _fixtureValues[key]);
        return !_testValues.ContainsKey(key) && IsDerived(key, written, address) ? written : null;
    }

    /// <summary>A value in <c>Settings</c> says that the user has seen the application's own value, and wants another one.</summary>
    private void RefuseIfIgnored(string key, string? written)
    {
        TryGetReplacement(key, out var address);
        var isIgnored = written != address && !IsDerived(key, written, address);
        if (isIgnored && !_settings.Templates.ContainsKey(key))
        {
            _refusal = _settings.DescribeIgnoredChange(key);
            ThrowIfRefused();
        }
    }

    private void RefuseUnreplaced(IConfigurationRoot configuration)
    {
        var keys = ListKeys(configuration.GetSection(FixtureSettings.Section)).Where(key => IsUnreplaced(configuration, key)).ToList();
        if (keys.Count > 0)
        {
            var values = keys.Select(key => new ConfiguredValue(key, FindConfigured(configuration, key) ?? "", ValueOrigin.Application));
            var lines = values.Select(_watch.WriteSettings).ToList();
            _refusal = _settings.DescribeUnreplaced(keys, lines, isCopiedFromFile: keys.Exists(HasSetting));
        }

        ThrowIfRefused();
    }

    /// <summary>A builder that gets no arguments, or that runs no hosting startups, is out of reach until <c>Build</c>.</summary>
    private void RefuseIfOwnValueWasVisible(ConfigurationManager manager)
    {
        foreach (var key in _fixtureValues.Keys)
        {
            TryGetReplacement(key, out var replacement);
            var expected = FindDerivedValue(manager, key, replacement) ?? replacement;
            if (manager[key] is { Length: > 0 } visible && visible != expected)
            {
                _refusal = $"The application has its own value of {key} until it calls Build, and may have stored it. Create its builder "
                    + "with WebApplication.CreateBuilder(args), or call builder.Configuration.AddCommandLine(args) after its last source.";
                ThrowIfRefused();
            }
        }
    }

    private sealed record ReadValue(string? PortKey, (string? Text, string? Port, int AllowedCount) State, ConfiguredValue? Value);

    private sealed class TopSource(ApplicationConfiguration owner, Func<IConfigurationRoot> getRoot)
        : ConfigurationProvider, IConfigurationSource
    {
        public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

        /// <summary>Lets sections list the keys.</summary>
        public override void Load() =>
            Data = owner._fixtureValues.Keys.ToDictionary(key => key, string? (_) => null, StringComparer.OrdinalIgnoreCase);

        public override bool TryGet(string key, out string? value)
        {
            if (!owner._isChecked && FixtureSettings.IsConnectionString(key) && owner.IsUnreplaced(getRoot(), key))
            {
                owner.RefuseUnreplaced(getRoot());
            }

            // A read passes through every copy of this source until it finds a value.
            if (getRoot().Providers.LastOrDefault(provider => provider is TopSource) == this)
            {
                owner._watch.CheckRead(() => owner.FindReadValue(getRoot(), key));
            }

            var isReplaced = owner.TryGetReplacement(key, out value);
            if (owner._fixtureValues.ContainsKey(key))
            {
                value = owner.FindDerivedValue(getRoot(), key, value) ?? value;
            }

            return isReplaced;
        }

        public override void Set(string key, string? value)
        {
            // A test may change the configuration of the running application.
            if (owner._isChecked)
            {
                owner.SetTestValue(key, value);
            }
            else if (owner._fixtureValues.ContainsKey(key))
            {
                owner.RefuseIfIgnored(key, value);
            }
        }
    }
}
