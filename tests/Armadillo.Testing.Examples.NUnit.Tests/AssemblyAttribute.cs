[assembly: Armadillo.Testing.ArmadilloTests]
