using Armadillo.Testing;
using Armadillo.Testing.Scenarios;
using Armadillo.Testing.TUnit.Scenarios;

[assembly: ArmadilloTests(Services = typeof(ScenarioServices))]
[assembly: InOrder]
