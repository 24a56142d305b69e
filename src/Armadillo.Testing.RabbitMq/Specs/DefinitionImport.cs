using System.Text.Json.Nodes;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Specs;

/// <summary>Imports the definitions of a spec. A server that loads them itself would start despite an item that it refuses.</summary>
internal static class DefinitionImport
{
    /// <exception cref="InvalidOperationException">The server has refused an item.</exception>
    public static async Task RunAsync(ManagementApi api, JsonObject definitions, CancellationToken cancellationToken)
    {
        try
        {
            await api.PostAsync(api.GetScopedPath("definitions"), definitions, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            // The server's reason does not name the item.
            foreach (var section in StartupDefinitions.Sections)
            {
                foreach (var item in definitions[section] as JsonArray ?? [])
                {
                    await ImportAloneAsync(api, section, item!, cancellationToken).ConfigureAwait(false);
                }
            }

            throw;
        }
    }

    private static async Task ImportAloneAsync(ManagementApi api, string section, JsonNode item, CancellationToken cancellationToken)
    {
        try
        {
            var alone = new JsonObject { [section] = new JsonArray(item.DeepClone()) };
            await api.PostAsync(api.GetScopedPath("definitions"), alone, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidOperationException e)
        {
            var name = item["name"] ?? item["user"] ?? item["destination"];
            throw new InvalidOperationException(
                $"the item '{name}' among the {section} of the definitions cannot be imported. Correct it, or add the plugin that it "
                + $"needs to Plugins. {e.Message}",
                e);
        }
    }
}
