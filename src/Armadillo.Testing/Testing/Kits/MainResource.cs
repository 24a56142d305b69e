using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Kits;

/// <summary>Gives a test the main database of a server. Exclusive access and the reset isolate it.</summary>
internal sealed class MainResource(Type type, Func<object> create) : ITestResourceFactory
{
    public Type Type => type;

    /// <summary>Returns whether it takes the place of the copies that another factory creates.</summary>
    public Func<TestBed, bool> ReplacesCopies { get; init; } = static _ => false;

    /// <summary>Closes the connections of a resource that was created for one test.</summary>
    public Func<object, Task> CloseAsync { get; init; } = static _ => Task.CompletedTask;

    /// <summary>Returns what gives tests the main database in place of an isolated one; null if the factory creates that.</summary>
    public static MainResource? Find(TestBed testBed, ITestResourceFactory factory) => factory as MainResource
        ?? testBed.Services.GetServices<MainResource>().FirstOrDefault(main => main.Type == factory.Type && main.ReplacesCopies(testBed));

    public Task<object> CreateAsync(ITestRun test, CancellationToken cancellationToken) => Task.FromResult(create());

    public Task ReleaseAsync(object resource, TestOutcome outcome) => CloseAsync(resource);
}
