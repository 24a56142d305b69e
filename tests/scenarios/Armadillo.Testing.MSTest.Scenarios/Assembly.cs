using Armadillo.Testing;
using Armadillo.Testing.Scenarios;

[assembly: ArmadilloTests(Services = typeof(ScenarioServices))]
[assembly: Parallelize(Workers = 4, Scope = ExecutionScope.ClassLevel)]
