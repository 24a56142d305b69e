using Armadillo.Testing;
using Armadillo.Testing.Scenarios;
using Armadillo.Testing.XunitV3.ScopedScenarios;
using Xunit;
using Xunit.v3;

#if XUNIT4
[assembly: ArmadilloTestFramework(Services = typeof(ScenarioServices), Inner = typeof(OwnFramework))]
#else
[assembly: ArmadilloTestFramework(Services = typeof(ScenarioServices))]
[assembly: TestFramework(typeof(OwnFramework))]
#endif
[assembly: TestPipelineStartup(typeof(OwnActivator))]
[assembly: TestCaseOrderer(typeof(ByName))]
#if XUNIT4
[assembly: TestMethodOrderer(typeof(MethodsByName))]
#endif
[assembly: AssemblyFixture(typeof(AssemblyServer))]
