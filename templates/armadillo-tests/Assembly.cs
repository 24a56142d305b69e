#if (isXunit)
[assembly: ArmadilloTestFramework]
#else
[assembly: ArmadilloTests]
#endif
#if (framework == "nunit")
[assembly: NUnit.Framework.FixtureLifeCycle(NUnit.Framework.LifeCycle.InstancePerTestCase)]
#endif
