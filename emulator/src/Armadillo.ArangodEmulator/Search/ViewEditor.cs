using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Databases;

namespace Armadillo.ArangodEmulator.Search;

/// <summary>Checks and completes what a request says about a view.</summary>
internal sealed class ViewEditor(SearchCatalog catalog, UsableAnalyzers analyzers)
{
    private const string LinkTemplate =
        """{"analyzers":["identity"],"fields":{},"includeAllFields":false,"storeValues":"none","trackListPositions":false}""";

    public View Create(JsonObject body)
    {
        var view = new View(new JsonObject().Take(body, "name", "type"));
        if (body.TextAt("type") == View.ArangoSearch)
        {
            var settings = StorageSettings.Read(body).Take(body, "primarySortCache");
            settings["primarySort"] = StorageSettings.ReadSort(Defaults.ItemsOf(body, "primarySort"));
            settings["primarySortCompression"] = body.TextAt("primarySortCompression") ?? "lz4";
            view = view.With(settings);
        }
        else if (!view.IsAlias)
        {
            throw Defaults.Invalid("type");
        }

        return Change(view, body, isPartial: false);
    }

    /// <param name="view">The stored view.</param>
    /// <param name="body">The request.</param>
    /// <param name="isPartial">Whether what the request leaves out is kept, instead of returning to its default.</param>
    public View Change(View view, JsonObject body, bool isPartial)
    {
        if (view.IsAlias)
        {
            return view.With(new JsonObject { ["indexes"] = ChangeIndexes(isPartial ? view.Indexes : [], body) });
        }

        var settings = StorageSettings.ReadChangeable(isPartial ? view.With(body).Definition : body);
        settings["links"] = ChangeLinks(isPartial ? view.Links : [], body);
        return view.With(settings);
    }

    private JsonArray ChangeIndexes(JsonArray present, JsonObject body)
    {
        var indexes = present.DeepClone().AsArray();
        foreach (var given in Defaults.ItemsOf(body, "indexes"))
        {
            var source = catalog.Find(given.TextAt("collection")) ?? throw Defaults.Invalid("indexes.collection");
            var name = given.TextAt("index");
            var index = source.InvertedIndexes.Find(i => i.Name == name || $"{i.Id}" == name) ?? throw Defaults.Invalid("indexes.index");
            JsonNode entry = new JsonObject { ["collection"] = source.Id, ["index"] = $"{index.Id}" };
            indexes.RemoveAll(other => JsonNode.DeepEquals(other, entry));
            if (given.TextAt("operation") != "del")
            {
                indexes.Add(entry);
            }
        }

        return indexes;
    }

    private JsonObject ChangeLinks(JsonObject present, JsonObject body)
    {
        var links = present.DeepClone().AsObject();
        foreach (var (name, value) in Defaults.MembersOf(body, "links"))
        {
            var source = catalog.Find(name) ?? throw new DataError(
                404, 1203, $"while validating arangosearch link definition, error: collection '{name}' not found");
            links.Remove(source.Id);
            if (value is not null)
            {
                var given = value as JsonObject ?? throw Defaults.Invalid($"links.{name}");
                analyzers.AddEmbedded(given);
                links[source.Id] = ReadLevel(given, Defaults.Fill(LinkTemplate, []));
            }
        }

        return links;
    }

    /// <summary>Returns all settings of a link or of one of its fields.</summary>
    private JsonObject ReadLevel(JsonObject given, JsonObject inherited)
    {
        var settings = inherited.DeepClone().AsObject().Override(given).Take(given, "cache");
        settings["fields"] = new JsonObject();
        foreach (var name in settings["analyzers"]!.AsArray())
        {
            _ = analyzers.Get($"{name}");
        }

        var fields = ReadFields(Defaults.MembersOf(given, "fields"), settings);
        if (ReadFields(Defaults.MembersOf(given, "nested"), settings) is { Count: > 0 } nested)
        {
            settings["nested"] = nested;
        }

        settings["fields"] = fields;
        return settings;
    }

    /// <summary>As recorded, a field shows only the settings that it does not inherit.</summary>
    private JsonObject ReadFields(JsonObject given, JsonObject inherited)
    {
        var fields = new JsonObject();
        foreach (var (name, value) in given)
        {
            var all = ReadLevel(value as JsonObject ?? throw Defaults.Invalid($"fields.{name}"), inherited);
            fields[name] = new JsonObject().Take(all, all.KeysAt().Where(key => !JsonNode.DeepEquals(all[key], inherited[key])));
        }

        return fields;
    }
}
