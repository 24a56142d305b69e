using System.Collections.Specialized;
using System.Linq.Expressions;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Tests.Identity;

public sealed class FingerprintTests
{
    private static readonly Dictionary<string, (Func<object> One, Func<object> Other)> _differences = new()
    {
        ["private field of a base class"] = (() => new Derived(1), () => new Derived(2)),
        ["type argument of a class"] = (() => new ApplicationSpec<int>("web"), () => new ApplicationSpec<long>("web")),
        ["type argument of a method"] = (() => new Func<string>(GetName<int>), () => new Func<string>(GetName<long>)),
        ["captured object"] = (() => Capture(new Derived(1)), () => Capture(new Derived(2))),
        ["first of several calls"] = (() => Capture(1) + Capture(3), () => Capture(2) + Capture(3)),
        ["nested list"] = (() => Map("a", List(List(1))), () => Map("a", List(List(2)))),
        ["boundary of lists"] = (() => List(List(1, 2), List(3)), () => List(List(1), List(2, 3))),
        ["boundary of texts"] = (() => List("a, b", "c"), () => List("a", "b, c")),
        ["boundary of key and value"] = (() => Map("a=b", "c"), () => Map("a", "b=c")),
        ["type of a value"] = (() => Capture(1), () => Capture("1")),
        ["null"] = (() => Capture(null), () => Capture("")),
        ["tick"] = (() => Capture(new DateTime(1)), () => Capture(new DateTime(2))),
        ["last bit"] = (() => Capture(0.3), () => Capture(0.1 + 0.2)),
        ["half of a surrogate pair"] = (() => Capture("\uD800"), () => Capture("\uD801")),
        ["user of a URL"] = (() => new Uri("http://a:1@localhost"), () => new Uri("http://a:2@localhost")),
        ["shape of an array"] = (() => new int[2, 3], () => new int[3, 2]),
        ["comparer"] = (() => new HashSet<string>(StringComparer.OrdinalIgnoreCase), () => new HashSet<string>()),
        ["order that code can see"] = (() => Capture(Map("a", 1, "b")), () => Capture(Map("b", 1, "a"))),
    };

    private static readonly Dictionary<string, Func<object>> _unknownValues = new()
    {
        ["stream"] = () => new MemoryStream(),
        ["lazy value"] = () => new Lazy<int>(() => 1),
        ["query"] = () => Enumerable.Range(0, int.MaxValue).Select(number => number),
        ["collection that enumerates only its keys"] = () => new NameValueCollection { ["a"] = "1" },
        ["generated code"] = () => Expression.Lambda<Func<int>>(Expression.Constant(1)).Compile(),
        ["large graph"] = () => new int[1_000_000],
        ["deep graph"] = () => Enumerable.Range(0, 100_000).Aggregate(new Node(), (next, _) => new Node { Next = next }),
    };

    public static TheoryData<string> Differences => [.. _differences.Keys];

    public static TheoryData<string> UnknownValues => [.. _unknownValues.Keys];

    [Theory]
    [MemberData(nameof(Differences))]
    public void Equality_and_cache_keys_see_every_difference(string difference)
    {
        var (one, other) = _differences[difference];

        Assert.True(SpecEquality.AreEqual(one(), one()));
        Assert.False(SpecEquality.AreEqual(one(), other()));
        Assert.NotNull(SpecEquality.FindCacheKey(one()));
        Assert.Equal(SpecEquality.FindCacheKey(one()), SpecEquality.FindCacheKey(one()));
        Assert.NotEqual(SpecEquality.FindCacheKey(one()), SpecEquality.FindCacheKey(other()));
    }

    [Theory]
    [MemberData(nameof(UnknownValues))]
    public void What_cannot_be_described_is_neither_equal_nor_cached(string kind)
    {
        var create = _unknownValues[kind];

        Assert.False(SpecEquality.AreEqual(Capture(create()), Capture(create())));
        Assert.Null(SpecEquality.FindCacheKey(Capture(create())));
    }

    [Fact]
    public void A_large_value_counts_by_its_hash()
    {
        var fingerprint = Describe(1, 'a');

        Assert.All(fingerprint.Parts, part => Assert.InRange(part.Text.Length, 1, 1000));
        Assert.True(fingerprint.Matches(Describe(1, 'a')));
        Assert.False(fingerprint.Matches(Describe(2, 'a')));
        Assert.False(fingerprint.Matches(Describe(1, 'b')));

        static Fingerprint Describe(byte lastByte, char lastCharacter) =>
            Fingerprint.OfObject("", new object[] { (byte[])[.. new byte[100_000], lastByte], new string('x', 100_000) + lastCharacter });
    }

    [Fact]
    public void The_types_of_collections_and_the_order_of_keys_mean_nothing_in_a_spec()
    {
        var one = new ServerSpec("sh", "-c") { Environment = new Dictionary<string, string> { ["A"] = "1", ["B"] = "2" } };
        var other = new ServerSpec("sh", new List<string> { "-c" })
        {
            Environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["B"] = "2", ["A"] = "1" },
        };

        Assert.Equal(one, other);
    }

    [Fact]
    public void Objects_may_refer_to_themselves()
    {
        var (one, other) = (new Node(), new Node());
        (one.Next, other.Next) = (one, other);

        Assert.True(SpecEquality.AreEqual(one, other));
        Assert.False(SpecEquality.AreEqual(one, new Node { Next = new Node() }));
    }

    private static Action Capture(object? value) => () => GC.KeepAlive(value);

    private static List<object> List(params object[] items) => [.. items];

    private static Dictionary<string, object> Map(string key, object value, string otherKey = "other") =>
        new() { [key] = value, [otherKey] = value };

    private static string GetName<T>() => typeof(T).Name;

    private abstract class Base(int hidden)
    {
        public override string ToString() => $"{hidden > 0}";
    }

    private sealed class Derived(int hidden) : Base(hidden);

    private sealed class Node
    {
        public Node? Next { get; set; }
    }
}
