using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Examples.Postgres.Fakes;

public interface IMailer
{
    void Send(string text);
}

public sealed class FakeMailer : IMailer
{
    public List<string> Sent { get; } = [];

    public void Send(string text) => Sent.Add(text);
}

#region docs/start/migrating.md
public sealed class MailingShopHost() : WebFixture<Program>(new PostgresSpec { Name = "Shop" })
{
    public FakeMailer Mailer { get; } = new();

    protected override void ConfigureWebHost(IWebHostBuilder builder) =>
        builder.ConfigureServices(services => services.AddSingleton<IMailer>(Mailer));

    protected override Task OnResetAsync(CancellationToken cancellationToken)
    {
        Mailer.Sent.Clear();
        return Task.CompletedTask;
    }
}
#endregion

public sealed class MailTests(MailingShopHost shop) : IClassFixture<MailingShopHost>
{
    [Theory]
    [InlineData("tea")]
    [InlineData("coffee")]
    public void Each_test_finds_only_its_own_mail(string text)
    {
        shop.Services.GetRequiredService<IMailer>().Send(text);

        Assert.Equal([text], shop.Mailer.Sent);
    }
}
