using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.ArangoDb.Requirements;

/// <summary>Finds the ArangoDB topologies that a requirement is about.</summary>
internal static class RequiredServers
{
    /// <summary>Returns those of a test. Only a requirement on the assembly may find none.</summary>
    /// <exception cref="InvalidOperationException">The test has none, so that the requirement would always be met.</exception>
    public static List<ArangoTopology> Find(RequirementContext context, RequirementAttribute requirement)
    {
        ArgumentNullException.ThrowIfNull(context);
        List<ArangoTopology> topologies =
            [.. context.Services.SelectMany(services => services.GetService<KitServers<ArangoTopology>>()?.All ?? [])];
        if (topologies.Count == 0 && !context.IsForAssembly)
        {
            throw new InvalidOperationException(
                $"[{requirement.GetType().Name[..^nameof(Attribute).Length]}] checks ArangoDB servers, and this test has none when it "
                + "begins. Ask for the ArangoDB fixture in the constructor of the test class, or remove the attribute.");
        }

        return topologies;
    }
}
