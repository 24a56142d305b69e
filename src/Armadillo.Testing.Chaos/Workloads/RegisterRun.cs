using System.Globalization;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>The run of <see cref="Workload.Register"/>.</summary>
internal sealed class RegisterRun(
    WorkloadContext context,
    Func<ChaosClient, string, CancellationToken, Task<string?>> read,
    Func<ChaosClient, string, string, CancellationToken, Task> write,
    Func<ChaosClient, string, string, string, CancellationToken, Task<bool>>? compareAndSet,
    int keyCount)
    : WorkloadRun<RegisterCommand, RegisterResult>(context, compareAndSet is null ? [Read, Write] : [Read, Write, CompareAndSet], GetKind)
{
    private const string Read = "read";
    private const string Write = "write";
    private const string CompareAndSet = "compare-and-set";

    /// <summary>The cost of a check grows faster than the number of operations on a key, and much faster with unknown writes.</summary>
    private const int MaxOperationsPerKey = 200;

    private const int MaxUnknownWritesPerKey = 16;

    private readonly Lock _lock = new();
    private readonly List<KeyUsage> _keys = [];
    private readonly Dictionary<int, KeyUsage> _current = [];
    private long _valueCount;

    public static string GetKind(RegisterCommand command) => command.Action switch
    {
        RegisterAction.Read => Read,
        RegisterAction.Write => Write,
        _ => CompareAndSet,
    };

    public override async Task<bool> StepAsync(ChaosClient client, CancellationToken cancellationToken)
    {
        var (key, command) = Choose(client);
        var index = await CallAsync(client, command, token => InvokeAsync(client, command, token), cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            key.UnknownWrites += index is null && command.Action != RegisterAction.Read ? 1 : 0;
            key.LastValue = index is { } succeeded && History[succeeded].Output is var result
                ? result.IsApplied == true ? command.Value : result.Value ?? key.LastValue
                : key.LastValue;
        }

        return index is not null;
    }

    /// <summary>A write may have been lost after the last read of its key, and on one server only.</summary>
    public override Task FinishAsync(FinalPhase phase) => phase.ReadWithEveryClientAsync(_keys, async (reader, key) =>
    {
        var command = RegisterCommand.Read(key.Name);
        var index = await ReadLastAsync(phase, reader, command, token => InvokeAsync(reader.Client, command, token)).ConfigureAwait(false);
        return index is not null;
    });

    public override CheckResult Check(CheckLimits limits, CancellationToken cancellationToken) =>
        Linearizability.Check(History, Model.Register, limits, Context.HideSecrets, cancellationToken);

    /// <summary>Some clients only read, because those that write hang in a partition and would miss what it makes visible.</summary>
    private (KeyUsage Key, RegisterCommand Command) Choose(ChaosClient client)
    {
        lock (_lock)
        {
            var slot = client.Random.Next(keyCount);
            if (!_current.TryGetValue(slot, out var key) || key.IsUsedUp)
            {
                _keys.Add(_current[slot] = key = new(string.Create(CultureInfo.InvariantCulture, $"{Context.RunId}_{_keys.Count + 1}")));
            }

            // Counted only once it has a value, because fast readers would use up every key before a slow write has ended.
            key.Operations += key.LastValue is null ? 0 : 1;
            var choice = client.Random.Next(4);
            if (choice == 0 || 2 * client.Number >= Context.ClientCount)
            {
                return (key, RegisterCommand.Read(key.Name));
            }

            var value = (++_valueCount).ToString(CultureInfo.InvariantCulture);
            return (key, choice == 1 && compareAndSet is not null && key.LastValue is { } expected
                ? RegisterCommand.CompareAndSet(key.Name, expected, value)
                : RegisterCommand.Write(key.Name, value));
        }
    }

    private async Task<RegisterResult> InvokeAsync(ChaosClient client, RegisterCommand command, CancellationToken cancellationToken)
    {
        switch (command.Action)
        {
            case RegisterAction.Read:
                return RegisterResult.Found(await read(client, command.Key, cancellationToken).ConfigureAwait(false));
            case RegisterAction.Write:
                await write(client, command.Key, command.Value!, cancellationToken).ConfigureAwait(false);
                return RegisterResult.Applied;
            default:
                var call = compareAndSet!(client, command.Key, command.Expected!, command.Value!, cancellationToken);
                return await call.ConfigureAwait(false) ? RegisterResult.Applied : RegisterResult.Mismatch;
        }
    }

    private sealed class KeyUsage(string name)
    {
        public string Name => name;

        public int Operations { get; set; }

        public int UnknownWrites { get; set; }

        /// <summary>What some client has last seen there, which gives a compare-and-set a good chance.</summary>
        public string? LastValue { get; set; }

        public bool IsUsedUp => UnknownWrites >= MaxUnknownWritesPerKey || Operations >= MaxOperationsPerKey;
    }
}
