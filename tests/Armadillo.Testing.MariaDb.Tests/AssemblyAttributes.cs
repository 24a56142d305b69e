[assembly: Armadillo.Testing.ArmadilloTestFramework]
[assembly: Needs("mariadbd")]
