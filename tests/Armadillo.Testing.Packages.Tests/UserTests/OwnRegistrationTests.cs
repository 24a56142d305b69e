using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Shop;

public sealed class OwnRegistrationTests
{
    [Fact]
    public void The_methods_of_the_application_win_over_those_of_the_kits()
    {
        var services = new ServiceCollection();

        services.AddPostgres().AddArangoDb();

        Assert.Equal(["postgres", "arangodb"], services.Select(service => service.ImplementationInstance));
    }

    [Fact]
    public void Those_of_the_kits_are_still_static_methods()
    {
        var services = new ServiceCollection();

        PostgresServiceCollectionExtensions.AddPostgres(services);
        ArangoDbServiceCollectionExtensions.AddArangoDb(services);

        Assert.Contains(services, service => service.ServiceType == typeof(IPostgresStarter));
        Assert.Contains(services, service => service.ServiceType == typeof(IArangoStarter));
    }
}

namespace Shop
{
    internal static class Registration
    {
        public static IServiceCollection AddPostgres(this IServiceCollection services, string name = "postgres") =>
            services.AddSingleton(name);

        public static IServiceCollection AddArangoDb(this IServiceCollection services, params string[] options) =>
            services.AddSingleton(string.Concat(["arangodb", .. options]));
    }
}
