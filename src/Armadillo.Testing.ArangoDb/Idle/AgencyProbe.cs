using Armadillo.Testing.ArangoDb.Data;
using Armadillo.Testing.Idle;

namespace Armadillo.Testing.ArangoDb.Idle;

/// <summary>Watches the keys of a standalone agency.</summary>
internal sealed class AgencyProbe(ArangoAgency arango) : ActivityProbe
{
    private readonly AgencyKeys _keys = new(arango.Exclusions);
    private readonly WrittenKeys _writtenKeys = new("the agency", exclusion: null);

    public override async Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        // On an existing deployment, the work of others would keep the wait from ending.
        if (arango.IsDeployment)
        {
            return;
        }

        var store = await AgencyKeys.ReadStoreAsync(arango.DirectAgency, cancellationToken).ConfigureAwait(false);
        _writtenKeys.Update(_keys.ListValues(store).DistinctBy(key => key.Path).ToDictionary());
        _writtenKeys.AddTo(sample);
    }
}
