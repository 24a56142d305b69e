// Each start of the shop keeps a CPU busy for seconds.
[assembly: CollectionBehavior(MaxParallelThreads = 2)]
