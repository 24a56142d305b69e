[assembly: Armadillo.Testing.ArmadilloTestFramework]
[assembly: Needs("redis-server")]
