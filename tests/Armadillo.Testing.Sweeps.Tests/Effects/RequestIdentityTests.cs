using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps.Tests.Readers;

namespace Armadillo.Testing.Sweeps.Tests.Effects;

public sealed class RequestIdentityTests
{
    private const string Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    private static readonly ProtocolResponse _written = new("1 row") { HasEffect = true };

    [Fact]
    public void Random_keys_with_dashes_and_underscores_have_one_name_after_two_runs()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var (random, names) = (new Random(seed), new NameTemplates());
            RequestPattern Create()
            {
                var name = $"HSET {RequestNames.Generalize($"reset:{random.GetString(Alphabet, 22)}")}";
                return new RequestPattern("cache", name, name);
            }

            names.Learn([Create()], [Create()]);

            var later = Enumerable.Range(0, 20).Select(_ => names.Apply(Create()).Name).Distinct().ToList();
            Assert.True(later is ["HSET reset:*"], $"Seed {seed}: {string.Join(", ", later)}");
        }
    }

    [Fact]
    public void Names_that_differ_in_words_stay_apart()
    {
        var names = new NameTemplates();
        RequestPattern[] first = [Name("INSERT orders"), Name("GET /orders/*")];

        var hasLearned = names.Learn(first, [Name("INSERT lines"), Name("GET /orders/*")]);

        Assert.False(hasLearned);
        Assert.Equal("GET /orders/unconfirmed", names.Apply(Name("GET /orders/unconfirmed")).Name);
    }

    [Fact]
    public void A_heartbeat_does_not_hide_the_same_statement_with_another_key()
    {
        var housekeeping = new Housekeeping();
        housekeeping.Learn(Update("'lease'", "'2026-01-31 23:59:58.1'"), _written);

        Assert.True(housekeeping.Contains(Update("'lease'", "'2026-02-01 00:00:00.7'"), _written));
        Assert.False(housekeeping.Contains(Update("'basket'", "'2026-02-01 00:00:00.7'"), _written));
    }

    [Fact]
    public void A_heartbeat_does_not_hide_a_statement_whose_key_is_beyond_what_reports_show()
    {
        var (housekeeping, state) = (new Housekeeping(), $"'{new string('x', 3000)}'");
        housekeeping.Learn(Update("'lease'", state), _written);

        Assert.True(housekeeping.Contains(Update("'lease' /* again */", state), _written));
        Assert.False(housekeeping.Contains(Update("'basket'", state), _written));
    }

    private static RequestPattern Name(string name) => new("server", name, name);

    private static WireRequest Update(string key, string time) =>
        Transcript.Describe(SqlStatementTests.Read($"UPDATE entries SET at = {time} WHERE key = {key}"));
}
