using System.ComponentModel;

namespace Armadillo.Testing.Recordings;

/// <summary>For kits: gives a server or an isolated resource the method <c>RecordRequestsAsync</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IRecordableResource
{
    /// <summary>The instances to which its clients connect, all of one topology.</summary>
    IReadOnlyList<Instance> RecordedServers { get; }

    /// <summary>Its database, as <c>IFailurePointReader.Database</c> names it. Default: none, for whole servers.</summary>
    string? RecordedDatabase => null;
}
