[assembly: Armadillo.Testing.ArmadilloTestFramework]
[assembly: Needs("rabbitmq-server")]
