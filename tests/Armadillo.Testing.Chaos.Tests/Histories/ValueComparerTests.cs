using System.Collections;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Tests.Histories;

public sealed class ValueComparerTests
{
    [Fact]
    public void Values_are_equal_exactly_when_their_content_is()
    {
        AssertByContent(number => number == 1 ? (int?)null : number);
        AssertByContent(number => new Order("tea", [number]));
        AssertByContent<object>(number => new { Items = new[] { number } });
        AssertByContent(number => (true, ImmutableArray.Create(number)));
        AssertByContent<(int, int[])?>(number => (0, [number]));
        AssertByContent<IReadOnlyList<int>>(number => [0, number]);
        AssertByContent(number => Enumerable.Repeat(0, 2).Select(zero => zero + number));
        AssertByContent(number => new List<KeyValuePair<int, int[]>> { new(0, [number]) });
        AssertByContent(number => ImmutableDictionary<string, int[]>.Empty.Add("a", [number]));
        AssertByContent(number => new ReadOnlyMemory<byte>([(byte)number]));
        AssertByContent(number => JsonNode.Parse($$"""{"a":[{{number}}]}"""));
        AssertByContent(number => JsonElement.Parse($$"""{"a":{{number}}}"""));
        AssertByContent(number => new Uri($"http://localhost/{number}"));
    }

    [Fact]
    public void A_value_that_has_no_equality_is_refused_wherever_it_is()
    {
        AssertRefused(() => new Opaque());
        AssertRefused(() => new List<Opaque> { new() });
        AssertRefused(() => (true, new Opaque()));
        AssertRefused<object>(() => new Opaque());

        static void AssertRefused<T>(Func<T> create) => Assert.Equal(
            "Opaque is compared by reference. Use a record, or do so.",
            Assert.Throws<ArgumentException>(() => ValueComparer.Create<T>("do so").Equals(create(), create())).Message);
    }

    private static void AssertByContent<T>(Func<int, T> create)
    {
        var comparer = ValueComparer.Create<T>("");
        Assert.True(comparer.Equals(create(2), create(2)), typeof(T).Name);
        Assert.Equal(comparer.GetHashCode(create(2)!), comparer.GetHashCode(create(2)!));
        Assert.False(comparer.Equals(create(1), create(2)), typeof(T).Name);
    }

    private sealed record Order(string Product, List<int> Amounts);

    /// <summary>Like a JSON value of Newtonsoft, it has content but no items.</summary>
    private sealed class Opaque : IEnumerable
    {
        public IEnumerator GetEnumerator() => Array.Empty<int>().GetEnumerator();
    }
}
