using Armadillo.Testing;

[assembly: ArmadilloTestFramework]
