using System.Globalization;
using Armadillo.Testing.Applications;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing;

/// <summary>A .NET application under test, which runs as a process, and the servers that it uses. Immutable; change it with <c>with</c>.</summary>
public sealed record DotnetApplicationSpec : ITopologySpec
{
    /// <summary>The servers that the application uses, for example a <c>PostgresSpec</c>. Default: none.</summary>
    public ITopologySpec? Servers { get; init; }

    /// <summary>Arguments of the program. Default: none.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>More variables, for example <c>Features__Discounts</c>; they also override those that this library sets. Default: none.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>When it is ready. Default: a web application accepts connections; any other is launched.</summary>
    public Condition? Readiness { get; init; }

    /// <inheritdoc cref="InstanceSpec.RestartAfterEachTest"/>
    public bool RestartAfterEachTest { get; init; }

    /// <summary>Changes the resulting instance: limits, health, stop signal. Default: unchanged.</summary>
    public Func<InstanceSpec, InstanceSpec> Adjust { get; init; } = static instance => instance;

    internal ApplicationProject? Project { get; init; }

    /// <inheritdoc/>
    public TopologySpec ToTopologySpec() => Servers?.ToTopologySpec()
        ?? new TopologySpec { Name = ToInstanceSpec(new Dictionary<string, string>()).Name, Instances = [ToInstanceSpec(new Dictionary<string, string>())] };

    /// <summary>Whether both describe the same application.</summary>
    public bool Equals(DotnetApplicationSpec? other) => Fingerprint.AreEqual(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Project?.Name, Arguments.Count);

    internal InstanceSpec ToInstanceSpec(IReadOnlyDictionary<string, string> serverVariables)
    {
        var project = Project ?? throw new SpecException(nameof(DotnetApplicationSpec), [$"It has no program. Derive a fixture from ApplicationFixture<Program>."]);
        return Adjust(new InstanceSpec
        {
            Name = project.Name.ToLowerInvariant(),
            Role = "application",
            RestartAfterEachTest = RestartAfterEachTest,
            Program = ApplicationProject.Host,
            Arguments = plan => [project.AssemblyPath, .. Arguments.Select(argument => Placeholders.FillReferences(argument, plan))],
            Environment = plan => GetVariables(project, plan).Concat(serverVariables)
                .Where(variable => !Environment.ContainsKey(variable.Key))
                .Concat(Environment.Select(pair => KeyValuePair.Create(pair.Key, Placeholders.FillReferences(pair.Value, plan)))),
            Ports = project.IsWebApplication ? [PortSpec.Main] : [],
            Scheme = project.IsWebApplication ? "http" : null,
            WorkingDirectory = project.ContentDirectory,
            Readiness = Readiness ?? (project.IsWebApplication ? Condition.Tcp() : Condition.Launched),
        });
    }

    private static IEnumerable<KeyValuePair<string, string>> GetVariables(ApplicationProject project, PlanContext plan)
    {
        // As for dotnet run.
        yield return new("DOTNET_ENVIRONMENT", "Development");
        yield return new("ASPNETCORE_ENVIRONMENT", "Development");
        yield return new("DOTNET_CONTENTROOT", project.ContentDirectory);
        yield return new("ASPNETCORE_CONTENTROOT", project.ContentDirectory);
        if (project.IsWebApplication)
        {
            yield return new("ASPNETCORE_URLS", string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{plan.Self.Port}"));
            yield return new("PORT", plan.Self.Port.ToString(CultureInfo.InvariantCulture));
        }
    }
}
