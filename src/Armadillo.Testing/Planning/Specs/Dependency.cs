namespace Armadillo.Testing;

/// <summary>The state that a dependency must have reached.</summary>
public enum DependencyCondition
{
    /// <summary>The dependency's process was launched.</summary>
    Launched,

    /// <summary>The dependency is ready.</summary>
    Ready,

    /// <summary>The last health check succeeded.</summary>
    Healthy,

    /// <summary>The dependency has exited with code 0. Use this for a job that prepares something and exits.</summary>
    Completed,
}

/// <summary>Kind of a <see cref="Dependency"/>.</summary>
internal enum DependencyKind
{
    /// <summary>One instance, by name.</summary>
    Instance,

    /// <summary>All instances of a role.</summary>
    Role,

    /// <summary>A gate. It has no <see cref="DependencyCondition"/>.</summary>
    Gate,
}

/// <summary>An instance, role or gate that must reach a state before an instance is launched. Instances stop in reverse order.</summary>
public sealed record Dependency
{
    private Dependency(DependencyKind kind, string name, DependencyCondition condition)
    {
        Kind = kind;
        Name = name;
        Condition = condition;
    }

    /// <summary>What kind of thing is named.</summary>
    internal DependencyKind Kind { get; }

    /// <summary>The name of the instance, role or gate.</summary>
    public string Name { get; }

    /// <summary>The state that the dependency must have reached.</summary>
    public DependencyCondition Condition { get; }

    /// <summary>Waits for one instance. Default: until it is ready.</summary>
    public static Dependency OnInstance(string name, DependencyCondition condition = DependencyCondition.Ready) => new(DependencyKind.Instance, name, condition);

    /// <summary>Waits for all instances of a role. Default: until they are ready.</summary>
    public static Dependency OnRole(string role, DependencyCondition condition = DependencyCondition.Ready) => new(DependencyKind.Role, role, condition);

    /// <summary>Waits for a gate.</summary>
    public static Dependency OnGate(string name) => new(DependencyKind.Gate, name, DependencyCondition.Ready);

    /// <inheritdoc/>
    public override string ToString() => $"{Kind.ToString().ToLowerInvariant()} '{Name}'";
}
