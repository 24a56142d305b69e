using System.Buffers.Text;
using System.IO.Compression;
using System.Net;
using System.Text;
using System.Text.Json;
using Armadillo.Testing.Records;
using Armadillo.Testing.Sweeps.Verdicts;
using static Armadillo.Testing.Sweeps.Tests.Verdicts.Sample;

namespace Armadillo.Testing.Sweeps.Tests.Verdicts;

/// <summary>However a value is encoded, a change beside its random parts is a finding, a named tolerance or a named blind spot.</summary>
[Slow]
public sealed class EncodingTests
{
    private static readonly string[] _stableValues =
        ["ann", "Bob Birch", "120", "7", "9 Oak Lane", "tea+milk", "in", "ann@example.org", "Zürich"];
    private static readonly string[] _places = ["record", "changed record", "body", "query", "header", "response"];

    /// <summary>The encodings that are decoded, so that a change is never only a blind spot.</summary>
    private static readonly string[] _readable =
    [
        "text", "json", "json in json", "form", "link", "html", "base64", "base64url", "hex", "bytea", "gzip", "jwt", "form in base64",
        "set",
    ];

    private static readonly string[] _opaque = ["binary", "path", "encrypted"];

    public static TheoryData<string> Encodings => [.. _readable, .. _opaque];

    [Theory]
    [MemberData(nameof(Encodings))]
    public void A_change_of_one_stable_part_is_never_silent(string encoding)
    {
        foreach (var seed in Enumerable.Range(0, Matrix.Choose(usual: 2, inMatrix: 6)))
        {
            var random = new Random(seed);
            var template = CreateTemplate(random);
            var stable = random.GetItems(template.Index().Where(part => part.Item.Stable is not null).ToArray(), 1)[0];
            var changed = template.ToList();
            changed[stable.Index] = stable.Item with { Stable = random.GetItems([.. _stableValues.Except([stable.Item.Stable!])], 1)[0] };
            foreach (var place in _places.Where(place => encoding != "encrypted" || place is not ("header" or "response")))
            {
                RunResult Create(List<Part> parts) => Put(Encode(encoding, parts, random), place);
                var specification = new Specification();
                foreach (var control in Enumerable.Range(1, encoding == "set" ? 8 : 2))
                {
                    specification.Add("A", control, _ => Create(template));
                }

                var isBlind = specification.ListBlindSpots().Length > 0;
                var where = $"seed {seed} in a {place}";
                Assert.True(specification.Decide(Create(changed)) != "equal" || isBlind, $"The change is silent with {where}.");
                Assert.True(specification.Decide(Create(template)) == "equal", $"An unchanged result differs with {where}.");
                Assert.False(isBlind && IsReadable(encoding, place), $"There is a blind spot with {where}.");
            }
        }
    }

    /// <summary>A header or a parameter has no fields, so the order within it cannot be told from its content.</summary>
    private static bool IsReadable(string encoding, string place) =>
        _readable.Contains(encoding) && (encoding != "set" || place is "body" or "response");

    /// <summary>Returns stable parts around and between random ones.</summary>
    private static List<Part> CreateTemplate(Random random)
    {
        Part[] parts =
        [
            .. Enumerable.Range(0, random.Next(1, 4)).Select(_ => new Part(random.GetItems(_stableValues, 1)[0], RandomKind: 0)),
            .. Enumerable.Range(0, random.Next(1, 3)).Select(_ => new Part(Stable: null, random.Next(4))),
        ];
        random.Shuffle(parts);
        return [.. parts];
    }

    private static string Generate(int kind, Random random)
    {
        var bytes = new byte[kind == 0 ? 16 : 24];
        random.NextBytes(bytes);
        return kind switch
        {
            0 => $"{new Guid(bytes)}",
            1 => Convert.ToHexString(bytes),
            2 => Convert.ToBase64String(bytes),
            _ => Base64Url.EncodeToString(bytes),
        };
    }

    private static string Encode(string encoding, List<Part> parts, Random random)
    {
        var values = parts.ConvertAll(part => part.Stable ?? Generate(part.RandomKind, random));
        var named = values.Index().ToDictionary(value => $"field{(char)('a' + value.Index)}", value => value.Item);
        var (text, json) = ($"Dear customer, {string.Join(" and ", values)} is yours", JsonSerializer.Serialize(named));
        var form = string.Join('&', named.Select(pair => $"{pair.Key}={WebUtility.UrlEncode(pair.Value)}"));
        return encoding switch
        {
            "text" => text,
            "json" => json,
            "json in json" => JsonSerializer.Serialize(new { payload = json }),
            "form" => $"to=ann&text={WebUtility.UrlEncode(text)}",
            "link" => $"Open https://shop.example/confirm?{form} today",
            "html" => $"<p>{System.Text.Encodings.Web.HtmlEncoder.Default.Encode(text)}</p>",
            "base64" => Convert.ToBase64String(Encoding.UTF8.GetBytes(json)),
            "base64url" => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text)),
            "hex" => Convert.ToHexString(Encoding.UTF8.GetBytes(text)),
            "bytea" => $@"\x{Convert.ToHexStringLower(Encoding.UTF8.GetBytes(json))}",
            "gzip" => Convert.ToBase64String(Compress(json)),
            "jwt" => $"Bearer {WebToken(json, Generate(3, random))}",
            "form in base64" => $"data={Uri.EscapeDataString(Convert.ToBase64String(Encoding.UTF8.GetBytes(form)))}",
            "set" => JsonSerializer.Serialize(values.OrderBy(_ => random.Next()).Append("x").OrderBy(_ => random.Next())),
            "binary" => Convert.ToBase64String(Encoding.UTF8.GetBytes(string.Concat(named.Select(pair => $"\u0001{pair}")))),
            "path" => $"/files/{string.Join('/', values.Select(Uri.EscapeDataString))}/{Generate(1, random)}",
            _ => string.Concat(Enumerable.Range(0, 5).Select(_ => Generate(2, random))),
        };
    }

    private static byte[] Compress(string text)
    {
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionLevel.Optimal))
        {
            gzip.Write(Encoding.UTF8.GetBytes(text));
        }

        return bytes.ToArray();
    }

    private static RunResult Put(string value, string place)
    {
        var (order, note) = (Added("orders", "'id': 1"), Added("notes", "'id': 1"));
        var written = note with { Fields = [.. note.Fields, new Field("text", value)] };
        var call = Call("POST", "/mails");
        return place switch
        {
            "record" => Run([written]),
            "changed record" =>
                Run([written with { Counterpart = note.Fields }, note with { Kind = RowKind.Removed, Counterpart = written.Fields }]),
            "body" => Run([]).With(call with { Content = $"/mails\n{value}" }),
            "query" => Run([]).With(call with { Content = $"/mails?q={Uri.EscapeDataString(value)}\n" }),
            "header" => Run([]).With(call with { Headers = [new("X-Context", value)] }),
            _ => Run([order], Told(200) with { Body = value }),
        };
    }

    /// <param name="Stable">The text; null for a part that is new in each run.</param>
    /// <param name="RandomKind">Selects the format of such a part.</param>
    private sealed record Part(string? Stable, int RandomKind);
}
