using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

/// <summary>A sequence that the reset leaves alone is not moved, but hands out other numbers in each run.</summary>
public sealed class ExcludedSequenceTests
{
    private static readonly Specification _counting = Specification.Of(number => Insert(id: 6 + number, told: 6 + number));

    [Fact]
    public void A_number_that_follows_the_key_is_no_blind_spot()
    {
        Assert.Equal("", _counting.ListBlindSpots());
        Assert.Equal("equal", _counting.Decide(Insert(id: 12, told: 12)));
    }

    [Fact]
    public void Another_number_in_its_place_is_found() => Assert.Equal("WrongResponse", _counting.Decide(Insert(id: 12, told: 11)));

    [Fact]
    public void A_number_that_equals_a_constant_key_stays_a_blind_spot() =>
        Assert.Equal("response.id", Specification.Of(_ => Insert(id: 1, told: 1)).ListBlindSpots());

    private static RunResult Insert(int id, int told) =>
        Run([Added(Table("notes", sequence: "id"), $"'id':{id}")], Told(200, $"{{'id':{told}}}"));
}
