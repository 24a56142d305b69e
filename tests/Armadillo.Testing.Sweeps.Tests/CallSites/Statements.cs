using System.Data.Common;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Sweeps.Tests.CallSites;

/// <summary>Handlers, and the repository behind them. Each statement has the line of its handler in its text.</summary>
internal sealed class Statements(DbDataSource source)
{
    public async Task ReadTwiceAtOnceAsync()
    {
        var first = ReadAsync();
        var second = ReadAsync();
        await Task.WhenAll(first, second);
    }

    public async Task ResumeInlineAsync()
    {
        var signal = new TaskCompletionSource();
        var waiting = ReadAfterAsync(signal.Task);
        await ReadAsync().ConfigureAwait(false);
        signal.SetResult();
        await waiting;
    }

    public async Task ReadAgainAfterPauseAsync()
    {
        await ReadAfterAsync(Task.CompletedTask);
        var signal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var waiting = ReadAfterAsync(signal.Task);
        signal.SetResult();
        await waiting;
    }

    public async Task ReadAsync([CallerLineNumber] int line = 0)
    {
        await using var command = source.CreateCommand($"SELECT '{line}' FROM accounts");
        await command.ExecuteScalarAsync();
    }

    private async Task ReadAfterAsync(Task signal)
    {
        await signal.ConfigureAwait(false);
        await using var command = source.CreateCommand("SELECT 1 FROM accounts");
        await command.ExecuteScalarAsync();
    }
}

internal static class GeneratedCode
{
#line 1 "obj/Queries.g.cs"
    public static async Task RunAsync(DbCommand command, CancellationToken cancellationToken) =>
        await command.ExecuteScalarAsync(cancellationToken);
#line default
}
