using System.Text.RegularExpressions;
using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

/// <summary>A kit declares the revisions and the keys that its server generates.</summary>
public sealed partial class DeclaredValueTests
{
    private static readonly RecordTable _orders = new("orders", "orders") { KeyFields = ["_id"], KeyPrefix = "orders/" };

    [Fact]
    public void A_revision_is_masked_as_a_whole_although_the_controls_end_alike()
    {
        var specification = Specification.Of(number => Respond($"'rev': '_hV2oH{number}y---'"));

        Assert.Equal("equal", specification.Decide(Respond("'rev': '_hV2oH7y--A'")));
        Assert.Equal("", specification.ListBlindSpots());
    }

    [Fact]
    public void A_revision_keeps_which_other_one_it_equals()
    {
        var specification = Specification.Of(number => Respond($"'rev': '_hV2oH{number}y---', 'old': '_hV2oH{number}a---'"));

        Assert.Equal("WrongResponse", specification.Decide(Respond("'rev': '_hV2oH7y---', 'old': '_hV2oH7y---'")));
    }

    [Fact]
    public void A_revision_that_all_controls_share_is_compared()
    {
        var specification = Specification.Of(number => Respond($"'tag': '_hV2oH0y--- _hV2oH{number}y---'"));

        Assert.Equal("WrongResponse", specification.Decide(Respond("'tag': '_hV2oH8y--- _hV2oH7y---'")));
    }

    [Fact]
    public void A_new_key_is_no_blind_spot_and_another_number_still_is()
    {
        var specification = Specification.Of(number =>
            Respond($"'key': '10{number}'") with { Rows = [Added(_orders, $"'_id': 'orders/10{number}', 'amount': 20{number}")] });

        Assert.Equal("orders.amount", specification.ListBlindSpots());
    }

    [Fact]
    public void A_key_whose_references_are_not_compared_stays_a_blind_spot()
    {
        var specification = Specification.Of(number =>
            Respond($"'key': '{10 - number}'") with { Rows = [Added(_orders, $"'_id': 'orders/{10 - number}'")] });

        Assert.Contains("response.key", specification.ListBlindSpots(), StringComparison.Ordinal);
    }

    private static RunResult Respond(string fields) => new([], [Told(200, $"{{{fields}}}")])
    {
        FindRevisions = text => Revision().Matches(text).Select(match => match.Index..(match.Index + match.Length)),
    };

    [GeneratedRegex(@"_hV[\w-]{8}")]
    private static partial Regex Revision();
}
