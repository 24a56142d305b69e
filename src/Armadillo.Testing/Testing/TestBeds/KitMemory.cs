using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.TestBeds;

/// <summary>Says that the instances of a role need a multiple of <see cref="TestOptions.ReservedMemoryPerInstance"/>.</summary>
internal sealed record KitMemory(string Role, double Factor)
{
    /// <summary>Returns how many times instances need that memory. Servers that others run need none.</summary>
    public static double CountShares(IServiceProvider services, IEnumerable<InstanceSpec> instances)
    {
        var factors = services.GetServices<KitMemory>().ToList();
        return instances.Where(instance => instance.External is null)
            .Sum(instance => factors.Find(entry => entry.Role == instance.Role)?.Factor ?? 1);
    }
}
