using System.Reflection;
using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Inference;

/// <summary>
/// Prevents a deadlock between a lock of the user and the servers of a shared fixture, by making each class take the servers first.
/// That is impossible before the fixture has started, so the first class runs alone until it has them.
/// </summary>
internal sealed class LockOrder(RunInference run, SetUpDescription description)
{
    private readonly TaskCompletionSource _othersMayBegin = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The static fields and the types of injected objects that may lead to a fixture; none for code without a lock.</summary>
    private List<MemberInfo> SharedHolders => field ??= FindSharedHolders();

    /// <summary>Waits for the first set-up that can start the same fixtures.</summary>
    /// <param name="canBeFirst">Whether other classes wait for this one if there is none, until <see cref="LetOthersBegin"/>.</param>
    public Task WaitForFirstAsync(bool canBeFirst)
    {
        var firsts = run.FirstLockers;
        lock (firsts)
        {
            if (canBeFirst)
            {
                SharedHolders.ForEach(holder => firsts.TryAdd(holder, _othersMayBegin.Task));
            }

            var others = firsts.Where(first => first.Value != _othersMayBegin.Task && SharedHolders.Contains(first.Key));
            return Task.WhenAll(others.Select(first => first.Value));
        }
    }

    public void LetOthersBegin() => _othersMayBegin.TrySetResult();

    /// <summary>Returns the running fixtures for which the code may ask while it holds a lock that a set-up also takes.</summary>
    public List<ITopologyFixture> FindFixtures()
    {
        List<FieldInfo> fields;
        lock (run.FirstLockers)
        {
            fields = [.. run.FirstLockers.Keys.OfType<FieldInfo>().Where(holder => SharedHolders.Contains(holder))];
        }

        var reachable = run.Search.FindReachable(fields.Select(StaticFields.Peek), testClass: null);
        return [.. reachable.OfType<ITopologyFixture>().Where(fixture => fixture.HasGivenAddress)];
    }

    private List<MemberInfo> FindSharedHolders()
    {
        if (run.StaticState.FindFieldsIfLocking(description.CodeTypes) is not { } fields)
        {
            return [];
        }

        var parameters = description.HolderTypes.SelectMany(type => type.GetConstructors()).SelectMany(method => method.GetParameters());
        return
        [
            .. fields.Where(holder => run.Search.MayHoldFixture(holder.FieldType)),
            .. parameters.Select(parameter => parameter.ParameterType).Where(run.Search.MayHoldFixture),
        ];
    }
}
