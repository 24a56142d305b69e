using System.Collections.Concurrent;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.TestBeds;

/// <summary>What servers used after the first test of a class, for comparison with the later ones.</summary>
internal sealed class UsageBaselines
{
    private readonly ConcurrentDictionary<(string TestClass, ProcessIdentity Process), UsageBaseline> _baselines = new();

    public UsageBaseline? Find(string? testClass, ProcessIdentity process) => testClass is null ? null : _baselines.GetValueOrDefault((testClass, process));

    /// <summary>Remembers what a server uses now, also in the place of an earlier baseline if asked to.</summary>
    public void Set(string testClass, ProcessIdentity process, UsageBaseline baseline, bool replace) =>
        _baselines.AddOrUpdate((testClass, process), baseline, (_, earlier) => replace ? baseline : earlier);
}

/// <summary>What a server used after a test.</summary>
internal sealed record UsageBaseline(string Test, ProcessUsage Usage);
