using System.Net.Http.Json;
using System.Text.Json;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace ServerRecipes;

public sealed class Smtp() : SystemFixture(
    new ServerSpec(
        "smtp4dev", "--urls=http://127.0.0.1:{port}", "--smtpport={port:smtp}", "--allowremoteconnections-", "--imapport=",
        "--pop3port=", "--db=", "--nousersettings")
    {
        Name = "mail",
        Readiness = Condition.Http("/api/server", new() { BodyContains = "\"isRunning\":true" }),
        Reset = async (server, token) =>
        {
            using var client = new HttpClient { BaseAddress = server.Endpoint };
            (await client.DeleteAsync("/api/messages/*", token)).EnsureSuccessStatusCode();
        },
    })
{
    public int SmtpPort => this["mail"].Plan.Allocation.GetClientPort("smtp");
}

public sealed class SmtpTests(Smtp smtp) : IClassFixture<Smtp>
{
    [Theory]
    [InlineData("tea")]
    [InlineData("coffee")]
    public async Task Each_test_finds_only_its_own_message(string subject)
    {
        using var client = new SmtpClient();
        using var message = new MimeMessage { Subject = subject, Body = new TextPart { Text = "3" } };
        message.From.Add(MailboxAddress.Parse("shop@example.test"));
        message.To.Add(MailboxAddress.Parse("clerk@example.test"));
        await client.ConnectAsync("127.0.0.1", smtp.SmtpPort, SecureSocketOptions.None);

        await client.SendAsync(message);

        // The server stores a message after it has accepted it.
        var page = await smtp.Topology.WaitForAsync(
            "the message is in the inbox",
            token => smtp["mail"].HttpClient.GetFromJsonAsync<JsonElement>("/api/messages", token),
            until: inbox => inbox.GetProperty("results").GetArrayLength() > 0);
        Assert.Equal(subject, Assert.Single(page.GetProperty("results").EnumerateArray()).GetProperty("subject").GetString());
    }
}
