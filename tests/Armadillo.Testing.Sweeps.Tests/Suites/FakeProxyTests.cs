using System.Collections.Immutable;
using System.Reflection;
using Microsoft.AspNetCore.Identity;
using Microsoft.AspNetCore.Identity.UI.Services;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.Sweeps.Tests.Suites;

/// <summary>A singleton <see cref="Tuple{T1}"/> stands for a class of the application that gets a service in its constructor.</summary>
public sealed class FakeProxyTests
{
    private readonly ServiceCollection _services = [];

    internal interface IPayments
    {
        ValueTask RefundAsync<T>(T order, ref int attempts, CancellationToken cancellationToken);

        string Charge(int cents);

        int GetFee(int cents);

        void Attach(object receipt);
    }

    internal interface IBulkSender : IEmailSender;

    internal interface IFees
    {
        int GetFee();
    }

    internal interface IUploads
    {
        void Save(ReadOnlySpan<byte> content);
    }

    [Theory]
    [InlineData("instance")]
    [InlineData("type")]
    [InlineData("factory")]
    public async Task A_test_gets_its_fake_and_a_singleton_that_it_resolves_gets_a_proxy_of_the_same_one(string registration)
    {
        _ = registration switch
        {
            "instance" => _services.AddSingleton<IEmailSender>(new Mailer()),
            "type" => _services.AddSingleton<IEmailSender, Mailer>(),
            _ => _services.AddSingleton<IEmailSender>(_ => new Mailer()),
        };
        using var provider = Build();

        var calls = await RecordAsync(provider, () => Inject<IEmailSender>(provider).SendEmailAsync("ann", "Hi", "Text"));

        Assert.Equal(["IEmailSender.SendEmailAsync email=ann subject=Hi htmlMessage=Text"], calls);
        Assert.Equal(["ann"], ((Mailer)provider.GetRequiredService<IEmailSender>()).Recipients);
    }

    [Fact]
    public void A_keyed_fake_keeps_its_scope_and_is_disposed_with_it()
    {
        _services.AddKeyedScoped<IEmailSender<string>, DisposableMailer>("eu");
        using var provider = Build();
        DisposableMailer mailer;
        using (var scope = provider.CreateScope())
        {
            mailer = (DisposableMailer)scope.ServiceProvider.GetRequiredKeyedService<IEmailSender<string>>("eu");
            Assert.Same(mailer, scope.ServiceProvider.GetRequiredKeyedService<IEmailSender<string>>("eu"));
        }

        Assert.True(mailer.IsDisposed);
    }

    [Fact]
    public async Task A_disposable_singleton_outlives_a_scope_and_is_named()
    {
        _services.AddSingleton<IEmailSender<string>, DisposableMailer>();
        using var provider = Build();
        using (var scope = provider.CreateScope())
        {
            scope.ServiceProvider.GetRequiredService<IEmailSender<string>>();
        }

        Assert.False(((DisposableMailer)Inject<IEmailSender<string>>(provider)).IsDisposed);
        Assert.Equal(
            ["the calls to IEmailSender<String>, because it may be a disposable singleton"],
            await RecordAsync(provider, () => Task.CompletedTask));
    }

    [Fact]
    public async Task A_fake_that_the_application_may_cast_to_another_interface_gets_no_proxy_and_is_named()
    {
        _services.AddSingleton<IEmailSender, BulkMailer>();
        using var provider = Build();

        Assert.IsType<BulkMailer>(Inject<IEmailSender>(provider));
        Assert.Contains("may cast it", Assert.Single(await RecordAsync(provider, () => Task.CompletedTask)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fake_that_a_factory_of_the_tests_passes_on_is_named()
    {
        _services.AddSingleton<IEmailSender, Mailer>()
            .AddSingleton(services => Tuple.Create(services.GetRequiredService<IEmailSender>(), 1));
        using var provider = Build();

        Assert.IsType<Mailer>(provider.GetRequiredService<Tuple<IEmailSender, int>>().Item1);
        Assert.Equal(
            ["the calls to IEmailSender, because code of the tests passes it on"], await RecordAsync(provider, () => Task.CompletedTask));
    }

    [Fact]
    public void A_fake_that_a_controller_of_the_tests_may_cast_gets_no_proxy()
    {
        _services.AddSingleton<IEmailSender<Uri>>(DispatchProxy.Create<IEmailSender<Uri>, Mock>());
        using var provider = Build();

        Assert.NotNull(ActivatorUtilities.CreateInstance<CastingController>(provider).Fake);
        Assert.IsAssignableFrom<Mock>(Inject<IEmailSender<Uri>>(provider));
    }

    [Fact]
    public void An_ignored_fake_keeps_its_registration()
    {
        var registration = _services.AddSingleton<IEmailSender, Mailer>()[0];

        FakeRegistrations.Wrap(_services, new TestCode(), name => name == "IEmailSender");

        Assert.Same(registration, _services[0]);
    }

    [Fact]
    public async Task A_generated_mock_is_a_fake()
    {
        var mock = DispatchProxy.Create<IEmailSender, Mock>();
        _services.AddSingleton(mock);
        using var provider = Build();

        Assert.Single(await RecordAsync(provider, () => Inject<IEmailSender>(provider).SendEmailAsync("ann", "", "")));
        Assert.Same(mock, provider.GetRequiredService<IEmailSender>());
    }

    [Fact]
    public void Infrastructure_and_real_services_keep_their_registrations()
    {
        _services.AddSingleton(DispatchProxy.Create<IHostedService, Mock>()).AddSingleton<IEmailSender, NoOpEmailSender>()
            .AddSingleton<IPayments, Payments>();
        var before = _services.ToList();

        FakeRegistrations.Wrap(_services, new TestCode());

        Assert.Equal(before, _services.Take(before.Count));
    }

    [Fact]
    public async Task A_method_with_a_result_is_a_command_only_if_its_test_has_seen_the_fake_list_the_call()
    {
        _services.AddSingleton<IPayments>(new Payments());
        using var provider = Build();
        var payments = Inject<IPayments>(provider);
        payments.Charge(payments.GetFee(100));

        var calls = await RecordAsync(provider, () => Task.FromResult(payments.Charge(payments.GetFee(500))));

        Assert.Equal(["IPayments.Charge cents=5"], calls);
    }

    [Fact]
    public async Task Generic_methods_references_and_exceptions_pass_the_proxy()
    {
        _services.AddSingleton<IPayments>(new Payments());
        using var provider = Build();
        var (payments, attempts) = (Inject<IPayments>(provider), 0);

        await payments.RefundAsync("a", ref attempts, CancellationToken.None);

        Assert.Equal(1, attempts);
        Assert.Throws<ArgumentOutOfRangeException>(() => payments.Charge(-1));
    }

    [Fact]
    public async Task An_interface_with_a_span_gets_no_proxy_and_is_named()
    {
        _services.AddSingleton<IUploads>(new Payments());
        using var provider = Build();

        Assert.IsType<Payments>(Inject<IUploads>(provider));
        Assert.Equal(["the calls to IUploads, because a proxy cannot pass on Save"], await RecordAsync(provider, () => Task.CompletedTask));
    }

    [Fact]
    public async Task Objects_are_read_without_their_getters_and_members_of_secrets_are_hidden()
    {
        var receipt = new Receipt([1, 2], new() { ["password"] = "Amber-Quartz" });

        var call = Assert.Single(await AttachAsync(new { Receipt = receipt, Token = new { Text = "Jade-Quartz" } }));

        Assert.StartsWith("IPayments.Attach receipt.Receipt.Lines[0]=1 receipt.Receipt.Lines[1]=2 ", call, StringComparison.Ordinal);
        Assert.DoesNotContain("Quartz", call, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stream_a_lazy_sequence_and_a_huge_list_are_named_and_not_used_up()
    {
        using var stream = new MemoryStream([1]);
        var readCount = 0;
        foreach (var receipt in new object[] { stream, Enumerable.Range(0, 2).Select(_ => ++readCount), new int[100_000] })
        {
            Assert.EndsWith("which cannot be read safely", (await AttachAsync(receipt))[^1], StringComparison.Ordinal);
        }

        Assert.Equal((0, 0), (stream.Position, readCount));
    }

    [Fact]
    public void A_call_outside_of_a_copy_is_named_and_not_compared()
    {
        _services.AddSingleton<IPayments>(new Payments());
        using var provider = Build();
        using var log = new FakeCallLog(provider.GetServices<ApplicationFakes>());

        Inject<IPayments>(provider).Attach(1);

        Assert.Empty(log.Read());
        Assert.Equal("the calls to IPayments.Attach, because they are made in the background", Assert.Single(log.Gaps).Text);
    }

    [Fact]
    public async Task An_error_while_a_fake_is_watched_is_a_gap_and_its_call_goes_on()
    {
        _services.AddSingleton<IFees>(new Fees());
        using var provider = Build();

        Assert.Equal(3, Inject<IFees>(provider).GetFee());

        var gap = Assert.Single(await RecordAsync(provider, () => Task.CompletedTask));
        Assert.Equal("the calls to IFees, because the library has failed to watch them", gap);
    }

    private static T Inject<T>(ServiceProvider provider) => provider.GetRequiredService<Tuple<T>>().Item1;

    /// <summary>Returns the calls of a copy, and then the gaps.</summary>
    private static async Task<List<string>> RecordAsync(ServiceProvider provider, Func<Task> copy)
    {
        using var log = new FakeCallLog(provider.GetServices<ApplicationFakes>());
        await FakeCallLog.FollowAsync(async () =>
        {
            await copy();
            return true;
        });
        var calls = log.Read().Select(call =>
            $"{call.Service}.{call.Method} {string.Join(' ', call.Arguments.Select(field => $"{field.Name}={field.Value}"))}");
        return [.. calls, .. log.Gaps.Select(gap => gap.Text)];
    }

    private async Task<List<string>> AttachAsync(object receipt)
    {
        _services.Clear();
        _services.AddSingleton<IPayments>(new Payments());
        using var provider = Build();
        return await RecordAsync(provider, () => Task.Run(() => Inject<IPayments>(provider).Attach(receipt)));
    }

    private ServiceProvider Build()
    {
        foreach (var service in _services.Where(fake => fake is { IsKeyedService: false, ServiceType.IsInterface: true }).ToList())
        {
            _services.AddSingleton(typeof(Tuple<>).MakeGenericType(service.ServiceType));
        }

        FakeRegistrations.Wrap(_services, new TestCode());
        return _services.BuildServiceProvider(new ServiceProviderOptions { ValidateOnBuild = true, ValidateScopes = true });
    }

    public class Mock : DispatchProxy
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Task.CompletedTask;
    }

    private sealed record Receipt(List<int> Lines, Dictionary<string, string> Headers)
    {
        public int Total => throw new InvalidOperationException($"The {Lines.Count} lines were not loaded.");
    }

    /// <summary>An immutable array without a value throws when it is counted.</summary>
    private sealed class Fees : IFees
    {
        public ImmutableArray<int> Overrides { get; init; }

        public int GetFee() => Overrides.IsDefault ? 3 : Overrides[0];
    }

    private sealed class Mailer : IEmailSender
    {
        public List<string> Recipients { get; } = [];

        public Task SendEmailAsync(string email, string subject, string htmlMessage)
        {
            Recipients.Add(email);
            return Task.CompletedTask;
        }
    }

    private sealed class CastingController(IEmailSender<Uri> sender) : ControllerBase
    {
        public Mock Fake => (Mock)sender;
    }

    private sealed class BulkMailer : IBulkSender
    {
        public Task SendEmailAsync(string email, string subject, string htmlMessage) => Task.CompletedTask;
    }

    private sealed class DisposableMailer : IEmailSender<string>, IDisposable
    {
        public bool IsDisposed { get; private set; }

        public Task SendConfirmationLinkAsync(string user, string email, string confirmationLink) => Task.CompletedTask;

        public Task SendPasswordResetLinkAsync(string user, string email, string resetLink) => Task.CompletedTask;

        public Task SendPasswordResetCodeAsync(string user, string email, string resetCode) => Task.CompletedTask;

        public void Dispose() => IsDisposed = true;
    }

    private sealed class Payments : IPayments, IUploads
    {
        private readonly List<int> _charges = [];

        public ValueTask RefundAsync<T>(T order, ref int attempts, CancellationToken cancellationToken)
        {
            attempts++;
            return ValueTask.CompletedTask;
        }

        public string Charge(int cents)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(cents);
            _charges.Add(cents);
            return "paid";
        }

        public int GetFee(int cents) => cents / 100;

        public void Attach(object receipt)
        {
        }

        public void Save(ReadOnlySpan<byte> content)
        {
        }
    }
}
