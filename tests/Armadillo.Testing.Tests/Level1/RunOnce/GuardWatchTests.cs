using System.Reflection;
using Armadillo.Testing.CompiledCode;
using Armadillo.Testing.Inference;

namespace Armadillo.Testing.Tests.Level1.RunOnce;

public sealed class GuardWatchTests
{
    private static bool _hasInitializerRun;

    private readonly StaticStateSearch _search = new();

    [Theory]
    [InlineData(typeof(SetUpForms.Flag))]
    [InlineData(typeof(SetUpForms.FlagAfterBlock))]
    [InlineData(typeof(SetUpForms.InvertedFlag))]
    [InlineData(typeof(SetUpForms.PropertyInCondition))]
    [InlineData(typeof(SetUpForms.EarlyReturnInSemaphore))]
    [InlineData(typeof(SetUpForms.CachedResult))]
    [InlineData(typeof(SetUpForms.EmptyText))]
    [InlineData(typeof(SetUpForms.CachedTask))]
    [InlineData(typeof(SetUpForms.InitializedTask))]
    [InlineData(typeof(SetUpForms.LazyTask))]
    [InlineData(typeof(SetUpForms.EnsuredValue))]
    [InlineData(typeof(SetUpForms.ConcurrentCache))]
    [InlineData(typeof(SetUpForms.CacheInLoop))]
    [InlineData(typeof(SetUpForms.Singleton))]
    [InlineData(typeof(SetUpForms.Sentinel))]
    [InlineData(typeof(SetUpForms.CompletionSource))]
    [InlineData(typeof(SetUpForms.DisposalAfterFlag))]
    [InlineData(typeof(SetUpForms.HeaderOfClient))]
    [InlineData(typeof(SetUpForms.FlagAfterHeader))]
    [InlineData(typeof(SetUpForms.BehindInterface))]
    [InlineData(typeof(SetUpForms.BehindBaseClass))]
    [InlineData(typeof(SetUpForms.InsideSingleton))]
    public async Task Work_is_complete_when_its_field_is_set_and_only_the_first_run_has_done_it(Type setUp)
    {
        var (first, second) = (Watch(setUp), Watch(setUp));
        Assert.False(first.HasCompleted);

        await RunAsync(setUp);
        var guard = Assert.Single(first.TakeCompleted(ServerEffect.None));
        await RunAsync(setUp);

        Assert.StartsWith($"{setUp.Name}.", guard.Name, StringComparison.Ordinal);
        Assert.True(second.Contains(guard));
        Assert.Empty(second.TakeCompleted(ServerEffect.MayWrite));
    }

    [Theory]
    [InlineData(typeof(SetUpForms.FlagFirst))]
    [InlineData(typeof(SetUpForms.ExchangedFlag))]
    [InlineData(typeof(SetUpForms.UserCount))]
    [InlineData(typeof(SetUpForms.SetOfNames))]
    public async Task Work_that_sets_its_field_first_is_not_complete_when_the_field_is_set(Type setUp)
    {
        var watch = Watch(setUp);

        await RunAsync(setUp);

        Assert.False(watch.HasCompleted);
        Assert.Single(watch.TakeCompleted(ServerEffect.MayWrite));
    }

    [Theory]
    [InlineData(typeof(SetUpForms.AssignedByEachRun))]
    [InlineData(typeof(SetUpForms.ReplacedByEachRun))]
    [InlineData(typeof(SetUpForms.Counter))]
    [InlineData(typeof(SetUpForms.ListForTearDown))]
    [InlineData(typeof(SetUpForms.ClearedByTearDown))]
    [InlineData(typeof(SetUpForms.CachedOptions))]
    [InlineData(typeof(SetUpForms.InitializerWithoutRequest))]
    [InlineData(typeof(SetUpForms.SingletonOfEachRun))]
    [InlineData(typeof(SetUpForms.CachedConnectionString))]
    [InlineData(typeof(SetUpForms.ReplacedInsideSingleton))]
    [InlineData(typeof(SetUpForms.LoginOfEachRun))]
    [InlineData(typeof(SetUpForms.ClientOfEachRun))]
    public async Task A_static_field_that_skips_no_write_shares_nothing(Type setUp)
    {
        var watch = Watch(setUp);

        await RunAsync(setUp);

        Assert.Empty(watch.TakeCompleted(ServerEffect.MayWrite));
    }

    [Fact]
    public void A_look_at_a_field_does_not_run_the_initializer_of_its_class()
    {
        var field = typeof(LateClass).GetField(nameof(LateClass.Value))!;

        Assert.Null(StaticFields.Peek(field));
        Assert.False(_hasInitializerRun);
        Assert.Equal(field.GetValue(null), StaticFields.Peek(field));
    }

    [Fact]
    [Slow]
    public void The_search_reads_every_class_of_a_large_assembly()
    {
        var types = typeof(GuardWatchTests).Assembly.GetTypes().Where(type => type.IsPublic || type == typeof(SetUpForms.Flag));

        var names = _search.FindGuards([.. types]).Keys.Select(guard => guard.Name).ToList();

        Assert.Contains("Flag._isDone", names);
    }

    private static Task RunAsync(Type setUp)
    {
        var method = setUp.GetMethods(BindingFlags.Public | BindingFlags.Static).Single(other => other.Name is "Run" or "RunAsync");
        return method.Invoke(null, []) as Task ?? Task.CompletedTask;
    }

    private GuardWatch Watch(Type setUp) => new(() => _search.FindGuards([setUp]));

    private static class LateClass
    {
        public static readonly bool Value = _hasInitializerRun = true;
    }
}
