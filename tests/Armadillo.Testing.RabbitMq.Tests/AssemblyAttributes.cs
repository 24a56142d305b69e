[assembly: Needs("rabbitmq-server")]
