using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Tests.Secrets;

/// <summary>Secrets consist of capitals and digits, and the text around them has neither, so every character that leaks is seen.</summary>
[Slow]
public sealed class CutSecretTests
{
    private const string SecretCharacters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

    [Fact]
    public void A_shortened_text_shows_no_part_of_a_secret() => ForEachSample((mask, text, limit) =>
    {
        var shortened = mask.Shorten(text, limit);

        Assert.Equal(0, CountLeaks(shortened));
        Assert.InRange(shortened.Length, 1, limit);
        Assert.StartsWith(shortened.TrimEnd('…'), mask.Apply(text), StringComparison.Ordinal);
    });

    [Fact]
    public void A_wrapped_text_shows_no_part_of_a_secret_and_loses_nothing_else() => ForEachSample((mask, text, limit) =>
    {
        var lines = mask.Wrap(text, limit);

        Assert.Equal(0, lines.Sum(CountLeaks));
        Assert.All(lines, line => Assert.InRange(line.Length, 1, limit));
        Assert.Equal(string.Concat(mask.Apply(text).Split(' ')), string.Concat(lines.SelectMany(line => line.Split(' '))));
    });

    [Fact]
    public void A_text_that_was_cut_without_the_mask_shows_three_characters_of_a_secret_at_most() => ForEachSample((mask, text, limit) =>
    {
        var cut = text[..Math.Min(limit, text.Length)] + SecretMask.CutMark;

        Assert.InRange(CountLeaks(mask.Apply($"got {cut} instead")), 0, 3);
    });

    private static int CountLeaks(string text) => text.Count(SecretCharacters.Contains);

    private static void ForEachSample(Action<SecretMask, string, int> check)
    {
        for (var seed = 0; seed < 2000; seed++)
        {
            var random = new Random(seed);
            var secret = random.GetString(SecretCharacters, random.Next(4, 120));
            var mask = new SecretMask("/topology");
            mask.AddInstance([], [new("API_TOKEN", secret)], []);
            var (before, after) = (random.GetString("abc d", random.Next(150)), random.GetString("abc d", random.Next(150)));
            check(mask, $"{before}'{secret}'{after}'{secret}'", random.Next(8, 250));
        }
    }
}
