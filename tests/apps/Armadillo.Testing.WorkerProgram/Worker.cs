namespace Armadillo.Testing.WorkerProgram;

/// <summary>A worker service that tests run as a process. It gets from packages what a web application gets from its framework.</summary>
public sealed class Worker
{
    public static void Main(string[] args) => Host.CreateApplicationBuilder(args).Build().Run();
}
