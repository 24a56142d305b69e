[assembly: Needs("redis-server")]
