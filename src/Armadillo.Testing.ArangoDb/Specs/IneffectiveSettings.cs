using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Specs;

/// <summary>Finds the settings of a spec that the chosen server or a link leaves without effect.</summary>
internal static class IneffectiveSettings
{
    public static IEnumerable<string> Find(ArangoSpec spec)
    {
        if (spec is AgencySpec { Arangod.Address: not null, ResetData: true })
        {
            // An agency does not record who wrote a key.
            return ["The keys of an existing agency cannot be reset, because they may belong to others. Let the library start the servers, "
                + $"or set {nameof(spec.ResetData)} = false and remove the keys in each test."];
        }

        if (spec.Arangod!.Address is not null)
        {
            return ListLaunchSettings(spec).Select(name => $"{name} has no effect on an existing deployment, so remove it to run there.");
        }

        if (spec.Arangod.IsEmulator && (spec.EncryptionAtRest || spec.EncryptionKeyFile is not null))
        {
            var name = spec.EncryptionAtRest ? nameof(spec.EncryptionAtRest) : nameof(spec.EncryptionKeyFile);
            return [$"{name} encrypts nothing on the emulator. Choose a real server with ARMADILLO_ARANGOD."];
        }

        return spec is { UnixSockets: true, Clients.UnixSockets: false }
            ? [$"{nameof(spec.UnixSockets)} has no effect on a server in a container. Choose an installed server with ARMADILLO_ARANGOD."]
            : [];
    }

    public static IEnumerable<string> FindAtLink(ArangoSpec spec, Instance server)
    {
        if (spec.EntryPointRole == ArangoRole.Agent)
        {
            yield break;
        }

        if (spec.Http2 && server.HasObservedLink())
        {
            yield return $"{nameof(spec.Http2)} has no effect on an observed connection, which must use HTTP/1.1. "
                + "Remove the setting, or [ObserveConnections].";
        }

        if (spec.UnixSockets && server.ClientEndpoint != server.Endpoint)
        {
            yield return $"{nameof(spec.UnixSockets)} has no effect on a link, because link faults and failure points need TCP. "
                + "Remove the setting, or IFaults from the constructor and the attributes that add links.";
        }
    }

    private static IEnumerable<string> ListLaunchSettings(ArangoSpec spec)
    {
        ArangoRole[] roles = [ArangoRole.Agent, ArangoRole.DbServer, ArangoRole.Coordinator];
        (string Name, bool IsSet)[] settings =
        [
            (nameof(spec.UnixSockets), spec.UnixSockets),
            (nameof(spec.TlsKeyFile), spec.TlsKeyFile is not null),
            (nameof(spec.EncryptionAtRest), spec.EncryptionAtRest),
            (nameof(spec.EncryptionKeyFile), spec.EncryptionKeyFile is not null),
            (nameof(spec.RotatableJwtSecret), spec.RotatableJwtSecret),
            (nameof(spec.Memory), spec.Memory is not null),
            (nameof(spec.ReplicationVersion), spec.ReplicationVersion is not null),
            (nameof(spec.JavaScriptDirectory), spec.JavaScriptDirectory is not null),
            (nameof(spec.Template), spec.Template is not null),
            (nameof(spec.Environment), spec.Environment.Count > 0),
            (nameof(spec.Options), roles.Any(role => spec.Options.With(spec.GetRoleOptions(role)).Names.Any())),
        ];
        return settings.Where(setting => setting.IsSet).Select(setting => setting.Name);
    }
}
