using Armadillo.Testing.Callbacks;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.TestLifetime;

/// <summary>What a test class and its services ask for and get.</summary>
internal interface ITestArguments
{
    /// <summary>Returns whether one of their constructors has a parameter of this type.</summary>
    bool AsksFor(Type type);

    /// <summary>Adds an isolated resource that was created for the test.</summary>
    void AddResource(Type type, object resource);

    /// <summary>Disposes the scoped services that the test has got from one topology and from the assembly.</summary>
    Task DisposeServicesAsync(TestBed testBed, Problems problems);
}
