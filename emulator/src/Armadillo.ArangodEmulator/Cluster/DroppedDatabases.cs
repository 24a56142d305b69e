using System.Collections.Concurrent;
using Armadillo.ArangodEmulator.Agency.Store;
using Armadillo.ArangodEmulator.Supervision;

namespace Armadillo.ArangodEmulator.Cluster;

/// <summary>
/// The databases that a coordinator still lists although another one has dropped them. arangod adds a database when it loads the plan
/// (<c>ClusterInfo::loadPlan</c>), but removes one only with its heartbeat (<c>HeartbeatThread::handlePlanChangeCoordinator</c>).
/// </summary>
internal sealed class DroppedDatabases
{
    private readonly ConcurrentDictionary<string, bool> _names = new(StringComparer.Ordinal);
    private ObjectValue _planned = ObjectValue.Empty;

    public IEnumerable<string> Names => _names.Keys;

    /// <summary>Compares a tree with the one before it.</summary>
    public void Take(ObjectValue tree)
    {
        var (before, now) = (_planned, tree.NodeAt("Plan/Databases"));
        if (ReferenceEquals(before, now))
        {
            return;
        }

        _planned = now;
        foreach (var (name, entry) in before.Members)
        {
            if (now[name] is null && entry is ObjectValue database && !database.Has("isBuilding"))
            {
                _names[name] = true;
            }
        }
    }

    public void Forget(string name) => _names.TryRemove(name, out _);

    public void ForgetAll() => _names.Clear();
}
