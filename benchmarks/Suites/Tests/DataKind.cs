namespace Armadillo.Benchmarks.Suites;

/// <summary>What the tests of a shape expect of their database.</summary>
public enum DataKind
{
    /// <summary>Empty tables, and the seed of the migration.</summary>
    Empty,

    /// <summary>Also the products that the application seeds at startup.</summary>
    Seeded,

    /// <summary>Nothing, because they use unique data.</summary>
    Shared,

    /// <summary>Two empty tables, without the application.</summary>
    Orders,
}
