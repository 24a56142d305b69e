using Armadillo.Testing.Secrets;
using Armadillo.Testing.Sweeps.Suites;
using Armadillo.Testing.Sweeps.Tests.Verdicts;
using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

public sealed class FindingSignatureTests
{
    [Theory]
    [InlineData("{'grams':250}", 422, "", "has another status")]
    [InlineData("{'grams':250,'new':true,'tags':[]}", 422, "{'title':'No'}", "has another status")]
    [InlineData("{'total':1}", 200, "{'total':2}", "differs in total")]
    [InlineData("{'total':1,'new':true}", 200, "{'total':2,'new':true}", "differs in total")]
    [InlineData("{'items':[]}", 200, "{'items':[{'n':1}]}", "differs in items")]
    [InlineData("{'items':[{'n':1,'new':1}]}", 200, "{'items':[{'n':2,'new':2},{'n':1,'new':1}]}", "differs in items")]
    [InlineData("{'owner':null}", 200, "{'owner':{'name':'Ann','new':1}}", "differs in owner")]
    [InlineData("{'grams':250}", 200, "{'saved':'no'}", "has another form of body")]
    [InlineData("{'grams':250,'new':true}", 200, "{'saved':'no'}", "has another form of body")]
    public void A_signature_has_no_member_that_is_not_wrong_itself(string expected, int status, string seen, string description) =>
        Assert.Equal($"WrongResponse with {status}; response {description}", Sign(expected, status, seen));

    [Fact]
    public void Different_bugs_have_different_signatures()
    {
        const string Expected = "{'total':1,'owner':'Ann','items':[{'n':1,'price':5}]}";
        string[] signatures =
        [
            Sign(Expected, 409, ""),
            Sign(Expected, 422, ""),
            Sign(Expected, 200, "{'total':2,'owner':'Ann','items':[{'n':1,'price':5}]}"),
            Sign(Expected, 200, "{'total':2,'owner':'Bob','items':[{'n':1,'price':5}]}"),
            Sign(Expected, 200, "{'total':1,'items':[{'n':1,'price':5}]}"),
            Sign(Expected, 200, "{'total':1,'owner':'Ann','items':[]}"),
            Sign(Expected, 200, "{'total':1,'owner':'Ann','items':[{'n':2,'price':5}]}"),
            Sign(Expected, 200, "{'total':1,'owner':'Ann','items':[{'n':1,'price':6}]}"),
            Sign(Expected, 200, "{'saved':'no'}"),
        ];

        Assert.Equal(signatures, signatures.Distinct());
    }

    [Fact]
    public void The_signature_of_earlier_releases_is_still_computed() =>
        Assert.Equal(
            "WrongResponse with 422; response differs in grams, status, tags",
            FindingSignature.WithAllMembers(Find("{'grams':250,'tags':[]}", 422, ""), areCopies: true));

    [Theory]
    [InlineData("WrongResponse with 422; response differs in grams, status", true)]
    [InlineData("wrongresponse with 422; response differs in status", true)]
    [InlineData("WrongResponse with 409; response differs in grams, status", false)]
    [InlineData("WrongResponse with 422; response differs in body.status, grams", false)]
    [InlineData("WrongResponse with 422", false)]
    public void A_released_entry_about_another_status_survives_a_new_member(string entry, bool matches) =>
        Assert.Equal(matches, FindingSignature.IsSameWithoutMembers(entry, Sign("{'grams':250,'new':true}", 422, "")));

    private static string Sign(string expected, int status, string seen) => FindingSignature.Of(Find(expected, status, seen), true);

    /// <summary>The rules call no response a refusal, so that another body is not tolerated as an error.</summary>
    private static FindingException Find(string expected, int status, string body)
    {
        ResultRow[] rows = [Added("parcels", "'grams':250")];
        var specification = Specification.Of(_ => Run(rows, Told(200, expected)), new VerdictRules { IsRefusal = (_, _) => false });
        var seen = Run(rows, Told(status, body));
        return new FindingMessage(specification.Judge(seen), seen).ToException(specification.Allowed, new SecretMask("/topology"));
    }
}
