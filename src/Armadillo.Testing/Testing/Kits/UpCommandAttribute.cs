using System.ComponentModel;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Kits;

/// <summary>What <c>armadillo up WORD</c> starts. Declare an <see cref="UpCommandAttribute{TSpec}"/>.</summary>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class UpCommandAttribute : Attribute
{
    private protected UpCommandAttribute(string word) => Word = word;

    /// <summary>The word after <c>armadillo up</c>.</summary>
    public string Word { get; }

    /// <summary>Commands about what the running servers contain. Default: none.</summary>
    public virtual ServerCommandGroup? Commands => null;

    /// <summary>All groups of such commands. Default: <see cref="Commands"/>.</summary>
    public virtual IReadOnlyList<ServerCommandGroup> CommandGroups => Commands is { } group ? [group] : [];

    /// <summary>Names and descriptions of the options.</summary>
    internal abstract IReadOnlyList<KeyValuePair<string, string>> OptionDescriptions { get; }

    /// <summary>Adds the kit's sections of configuration and its services.</summary>
    internal abstract void AddServices(IServiceCollection services);

    /// <summary>Returns the spec as the settings alone describe it, or the default one if they cannot be used.</summary>
    internal abstract ITopologySpec CreateConfiguredSpec();

    /// <summary>Creates the spec with all configured values, then those of the options.</summary>
    /// <param name="services">Has the kit's services.</param>
    /// <param name="options">Values of the options by name.</param>
    /// <exception cref="FormatException">The value of an option cannot be used.</exception>
    internal abstract TopologySpec CreateSpec(IServiceProvider services, IReadOnlyDictionary<string, string> options);
}

/// <summary>
/// Lets <c>armadillo up WORD</c> start the spec of a kit, for example <c>[assembly: UpCommand&lt;MyServerSpec&gt;("myserver")]</c>. The command finds it in the assemblies beside it. Derive from
/// it to add options or commands.
/// </summary>
/// <typeparam name="TSpec">The kit's spec.</typeparam>
/// <param name="word">The word after <c>armadillo up</c>.</param>
[AttributeUsage(AttributeTargets.Assembly, AllowMultiple = true)]
[EditorBrowsable(EditorBrowsableState.Never)]
public class UpCommandAttribute<TSpec>(string word) : UpCommandAttribute(word)
    where TSpec : ITopologySpec, new()
{
    /// <summary>The options of the command. Default: <c>--port</c> for the first server.</summary>
    protected virtual IReadOnlyList<UpOption<TSpec>> Options => [CreatePortOption("--port", "Port of the server. Default: any free one", server: 0)];

    internal sealed override IReadOnlyList<KeyValuePair<string, string>> OptionDescriptions => [.. Options.Select(option => KeyValuePair.Create(option.Name, option.Description))];

    /// <summary>Changes the spec before the options do. Default: unchanged.</summary>
    protected virtual TSpec Configure(TSpec spec) => spec;

    /// <summary>Adds the services that its commands need. Default: none.</summary>
    protected virtual void ConfigureServices(IServiceCollection services)
    {
    }

    /// <summary>Creates an option that fixes the main port of a server.</summary>
    /// <param name="name">Name of the option, with its dashes.</param>
    /// <param name="description">Description for the help.</param>
    /// <param name="server">Position of the server in the topology.</param>
    /// <param name="changeSpec">Changes the spec, so that it has the server. Default: unchanged.</param>
    protected static UpOption<TSpec> CreatePortOption(string name, string description, int server, Func<TSpec, TSpec>? changeSpec = null) => new(name, description)
    {
        ChangeSpec = (spec, _) => changeSpec is null ? spec : changeSpec(spec),
        ChangeTopology = (topology, value) => topology.ReplaceInstance(
            topology.Instances[server].Name,
            instance => instance with { Ports = [instance.Ports[0] with { Number = ushort.Parse(value, CultureInfo.InvariantCulture) }, .. instance.Ports.Skip(1)] }),
    };

    internal sealed override void AddServices(IServiceCollection services)
    {
        TSpec.AddConfigurationSections(services);
        new TSpec().AddServices(services);
        ConfigureServices(services);
    }

    internal sealed override ITopologySpec CreateConfiguredSpec()
    {
        var services = new ServiceCollection().AddArmadilloSection<ArmadilloOptions>("");
        TSpec.AddConfigurationSections(services);
        using var provider = services.BuildServiceProvider();
        try
        {
            return provider.GetConfiguredSpec<TSpec>();
        }
        catch (ConfigurationException)
        {
            // A fixture reports that when it starts.
            return new TSpec();
        }
    }

    internal sealed override TopologySpec CreateSpec(IServiceProvider services, IReadOnlyDictionary<string, string> options)
    {
        var given = Options.Where(option => options.ContainsKey(option.Name)).ToList();
        var spec = given.Aggregate(Configure(services.GetConfiguredSpec<TSpec>()), (spec, option) => Use(option, value => option.ChangeSpec(spec, value)));
        return given.Aggregate(spec.ToTopologySpec(), (topology, option) => Use(option, value => option.ChangeTopology(topology, value)));

        T Use<T>(UpOption<TSpec> option, Func<string, T> change)
        {
            try
            {
                return change(options[option.Name]);
            }
            catch (Exception e) when (e is FormatException or OverflowException)
            {
                throw new FormatException($"{option.Name}: {e.Message}", e);
            }
        }
    }
}
