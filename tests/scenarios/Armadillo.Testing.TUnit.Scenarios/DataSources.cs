using Armadillo.Testing.Adapters;
using Armadillo.Testing.Scenarios;
using TUnit.Core.Interfaces;

namespace Armadillo.Testing.TUnit.Scenarios;

public sealed class DeclaredServer : ScenarioServer;

/// <summary>A fixture that TUnit creates lives as long as TUnit says, here until the last test of its class.</summary>
[ClassDataSource<DeclaredServer>(Shared = SharedType.PerClass)]
public sealed class Declared(DeclaredServer fixture)
{
    [Test]
    public async Task A_leaves_it_stopped() => await fixture.Server.StopAsync();

    [Test]
    public async Task B_finds_it_running() => await fixture.Server.GetAsync("/_api/version");
}

/// <summary>A class with a constructor of its own is left to it.</summary>
[ClassConstructor<OwnConstructor>]
public sealed class OwnConstruction(string name)
{
    [Test]
    public void Has_its_own_argument() => Check.Equal("own", name);
}

public sealed class OwnConstructor : IClassConstructor
{
    public Task<object> Create(Type type, ClassConstructorMetadata classConstructorMetadata) =>
        Task.FromResult(Activator.CreateInstance(type, "own")!);
}

/// <summary>A class without servers is a test class like any other.</summary>
public sealed class WithoutServers
{
    private readonly int _first = 1;

    public IEnumerable<int> Numbers => [_first, _first + 1];

    [Test]
    [InstanceMethodDataSource(nameof(Numbers))]
    public void Passes(int number) => Check.True(number > 0);
}

public sealed class PropertyFileServer : FileServer;

public sealed class ParameterFileServer : FileServer;

/// <summary>Fixtures that TUnit gives to a property and to a parameter of the method.</summary>
public sealed class OtherInjection
{
    [ClassDataSource<PropertyFileServer>(Shared = SharedType.PerClass)]
    public required PropertyFileServer Property { get; init; }

    [Test]
    [ClassDataSource<ParameterFileServer>(Shared = SharedType.PerClass)]
    public void A_writes(ParameterFileServer parameter) => CheckAndWrite(parameter);

    [Test]
    [ClassDataSource<ParameterFileServer>(Shared = SharedType.PerClass)]
    public void B_finds_the_baseline(ParameterFileServer parameter) => CheckAndWrite(parameter);

    private void CheckAndWrite(ParameterFileServer parameter)
    {
        Check.True(((ITopologyFixture)parameter).IsRunning && ((ITopologyFixture)Property).IsRunning, "both are started");
        Property.CheckAndWrite();
        parameter.CheckAndWrite();
    }
}
