namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>The output of an operation that returns nothing.</summary>
internal sealed record Acknowledgement
{
    public static Acknowledgement Instance { get; } = new();

    public override string ToString() => "ok";
}
