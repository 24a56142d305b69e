using Armadillo.Testing.Protocols;
using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

public sealed class RewrittenSecretTests
{
    private readonly SecretMask _mask = new("/topology");

    [Theory]
    [InlineData("Winter-Harbour-Lamp-42")]
    [InlineData("42_Winter_7_Harbour")]
    [InlineData("WinterHarbour42")]
    [InlineData("WinterHarbourLampPost")]
    [InlineData("Winter-Harbour:Lamp-42")]
    [InlineData("Winter-Harbour-3f2504e0-4f89-11d3-9a0c-0305e82c3301")]
    public void A_long_secret_is_hidden_in_the_name_and_in_the_group_of_a_key(string secret)
    {
        _mask.Add([secret]);

        foreach (var key in new[] { secret, $"{secret}:1", $"hook:{secret}", $"hook-{secret}", $"hook_{secret}_sent" })
        {
            var text = $"SET {RequestNames.Generalize(key)} in {RequestNames.Generalize(key.Split(':')[0]).ToLowerInvariant()}.value";

            Assert.DoesNotContain("harbour", _mask.Apply(text), StringComparison.OrdinalIgnoreCase);
        }
    }

    [Theory]
    [InlineData("Postgres", "postgres has started")]
    [InlineData("order-2024", "SET order-*")]
    [InlineData("0123456789abcdef", "GET /orders/*")]
    [InlineData("db.example.com:5432:shop:app:hunter2", "connected to db.example.com")]
    [InlineData("""{"username":"app","password":"hunter2"}""", """{"username":"other"}""")]
    public void What_is_left_of_a_secret_hides_no_ordinary_text(string secret, string text)
    {
        _mask.Add([secret]);

        Assert.Equal(text, _mask.Apply(text));
    }
}
