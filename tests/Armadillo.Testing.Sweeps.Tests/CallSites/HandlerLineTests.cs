using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Sweeps.Tests.CallSites;

/// <summary>Applications with EF Core. No connection is pooled, so each operation awaits before it sends.</summary>
[Collection(nameof(QueueStub))]
public sealed class HandlerLineTests(QueueStub system)
{
    private readonly SentLines _lines = new(system);

    private interface IDepositHandler
    {
        Task HandleAsync();
    }

    [Fact]
    public Task Queries_batches_and_their_commit_have_their_lines() => _lines.AssertSendersAsync(async () =>
    {
        await using var ledger = CreateLedger();
        var accounts = await ledger.Accounts.ToListAsync(_lines.Here());
        accounts.ForEach(account => account.Balance++);
        await ledger.SaveChangesAsync(_lines.Here(2));
        await ledger.Accounts.ExecuteUpdateAsync(set => set.SetProperty(account => account.Balance, 5), _lines.Here());
        await ledger.Accounts.Include(account => account.Others).AsSplitQuery().ToListAsync(_lines.Here(2));
    });

    [Fact]
    public Task Synchronous_calls_have_their_lines() => _lines.AssertSendersAsync(() =>
    {
        using var ledger = CreateLedger();
        using var transaction = ledger.Database.BeginTransaction();
        _lines.Here(ledger).Accounts.First().Balance++;
        _lines.Here(ledger).SaveChanges();
        _lines.Here(transaction).Commit();
        return Task.CompletedTask;
    });

    [Fact]
    public Task The_steps_of_an_execution_strategy_have_their_lines() => _lines.AssertSendersAsync(async () =>
    {
        await using var ledger = CreateLedger(retries: true);
        await ledger.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await ledger.Database.BeginTransactionAsync();
            (await ledger.Accounts.FirstAsync(_lines.Here())).Balance++;
            await ledger.SaveChangesAsync(_lines.Here());
            await transaction.RollbackAsync(_lines.Here());
        });
    });

    [Fact]
    public async Task The_handler_of_a_unit_of_work_is_the_endpoint_and_not_the_middleware()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        await using var application = builder.Build();
        await using var ledger = CreateLedger();
        application.Use(async (HttpContext context, RequestDelegate next) => await next(context));
        application.MapPost("/", async () =>
        {
            await new UnitOfWork(ledger).DepositAsync(_lines.Here(3));
            await new UnitOfWork(ledger).DepositAsync(_lines.Here(3));
        });
        await application.StartAsync();
        using var client = application.GetTestClient();

        await AssertHandlersAsync(() => client.PostAsync("/", content: null));
    }

    [Fact]
    public async Task The_handler_of_a_command_is_not_its_decorator()
    {
        await using var ledger = CreateLedger();

        await AssertHandlersAsync(new Decorator(new DepositHandler(new UnitOfWork(ledger), _lines)).HandleAsync);
    }

    [Fact]
    public async Task The_action_of_a_test_is_no_handler()
    {
        await using var ledger = CreateLedger();

        var requests = await _lines.RecordAsync(async () => await new UnitOfWork(ledger).DepositAsync(CancellationToken.None));

        Assert.All(requests, request => Assert.Matches(@"^Ledger\.cs:\d+$", request.Site?.Label));
    }

    [Fact]
    public async Task The_handler_that_has_started_a_worker_is_not_behind_its_later_jobs()
    {
        await using var ledger = CreateLedger();

        var requests = await _lines.RecordAsync(new WorkerStarter(new UnitOfWork(ledger)).HandleAsync);

        Assert.All(requests.TakeLast(3), request => Assert.Matches(@"^Ledger\.cs:\d+$", request.Site?.Label));
    }

    private async Task AssertHandlersAsync(Func<Task> action)
    {
        var requests = await _lines.RecordAsync(action);

        Assert.Equal(_lines.Expected, requests.Select(request => request.Site?.Label.Split(" › Ledger.cs:")[0]));
        Assert.Equal(3, requests.Select(request => request.Site!.Sender).Distinct().Count());
    }

    private Ledger CreateLedger(bool retries = false)
    {
        var connectionString = $"{system["db"].Access["connectionString"]};Pooling=false";
        return new Ledger(new DbContextOptionsBuilder().UseNpgsql(connectionString, options =>
        {
            if (retries)
            {
                options.EnableRetryOnFailure();
            }
        }).Options);
    }

    private sealed class DepositHandler(UnitOfWork work, SentLines lines) : IDepositHandler
    {
        public async Task HandleAsync() => await work.DepositAsync(lines.Here(3));
    }

    private sealed class WorkerStarter(UnitOfWork work) : IDepositHandler
    {
        public async Task HandleAsync()
        {
            var worker = WorkAsync();
            await worker;
        }

        private async Task WorkAsync()
        {
            await work.DepositAsync(CancellationToken.None);
            await work.DepositAsync(CancellationToken.None);
        }
    }

    private sealed class Decorator(IDepositHandler inner) : IDepositHandler
    {
        public async Task HandleAsync() => await inner.HandleAsync();
    }
}
