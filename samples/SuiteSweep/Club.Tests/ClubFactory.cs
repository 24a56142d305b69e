using System.Collections.Concurrent;
using System.Net.Http.Json;
using Club.Web;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Club.Tests;

/// <summary>
/// A sweep takes far longer than a start, so this suite runs parallel applications, with <c>IClassFixture</c>. Most suites need only one.
/// </summary>
public sealed class ClubFactory() : WebFixture<Database>(
    new PostgresSpec { Name = "Club", Migrations = [SqlMigration.FromFile("schema.sql")] })
{
    public FakeMailer Mailer { get; } = new();

    public Database Database => Services.GetRequiredService<Database>();

    public async Task<int> AddMemberAsync(string name = "Ann")
    {
        using var response = await CreateClient().PostAsJsonAsync("/members", new NewMember($"{name}@example.org", name));
        return await response.Content.ReadFromJsonAsync<int>();
    }

    protected override void ConfigureWebHost(IWebHostBuilder builder) => builder
        .ConfigureLogging(logging => logging.ClearProviders())
        .ConfigureTestServices(services => services.AddSingleton<IMailer>(Mailer));
}

public sealed class FakeMailer : IMailer
{
    public ConcurrentQueue<string> Recipients { get; } = [];

    public void Send(string address, string subject) => Recipients.Enqueue(address);
}
