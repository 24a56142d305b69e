using System.Collections.Concurrent;
using static Armadillo.Testing.Applications.Tests.Level1.GuardedWrites.SetUpClients;

namespace Armadillo.Testing.Applications.Tests.Level1.GuardedWrites;

/// <summary>Set-ups that add milk only once, in a way that is hard to see, and then a row for their own class.</summary>
internal static class Seeds
{
    /// <summary>A write before the guarded work, so that a change of the server proves nothing.</summary>
    public const string Touch = "UPDATE orders SET product = product";

    public static class UntracedWrite
    {
        private static bool _isDone;

        public static Task RunAsync(SetUpClients shop, string own)
        {
            shop.Run(Touch);
            if (!_isDone)
            {
                shop.RunUntraced(Insert("milk"));
                _isDone = true;
            }

            shop.Run(Insert(own));
            return Task.CompletedTask;
        }
    }

    public static class UntracedWriteThenLookup
    {
        private static bool _isDone;

        public static Task RunAsync(SetUpClients shop, string own)
        {
            shop.Run(Touch);
            if (!_isDone)
            {
                shop.RunUntraced(Insert("milk"));
                shop.Run(Select);
                _isDone = true;
            }

            shop.Run(Insert(own));
            return Task.CompletedTask;
        }
    }

    public static class UntracedWriteInArgument
    {
        private static string? _id;

        public static Task RunAsync(SetUpClients shop, string own)
        {
            shop.Run(Touch);
            _id ??= shop.Run(Select + shop.RunUntraced(Insert("milk")));
            shop.Run(Insert(own));
            return Task.CompletedTask;
        }
    }

    public static class WriteAfterYieldThenLookup
    {
        private static bool _isDone;

        public static async Task RunAsync(SetUpClients shop, string own)
        {
            shop.Run(Touch);
            if (!_isDone)
            {
                await shop.RunAfterYieldAsync(Insert("milk"));
                await shop.RunAsync(Select);
                _isDone = true;
            }

            shop.Run(Insert(own));
        }
    }

    public static class WriteOnAnotherThread
    {
        private static bool _isDone;

        public static Task RunAsync(SetUpClients shop, string own)
        {
            shop.Run(Touch);
            if (!_isDone)
            {
                var thread = new Thread(() => shop.Run(Insert("milk")));
                thread.Start();
                thread.Join();
                _isDone = true;
            }

            shop.Run(Insert(own));
            return Task.CompletedTask;
        }
    }

    public static class WriteInOpenTransaction
    {
        private static bool _isDone;

        public static Task RunAsync(SetUpClients shop, string own)
        {
            using var connection = shop.Open();
            Run(connection, $"BEGIN; {Touch}");
            if (!_isDone)
            {
                Run(connection, Insert("milk"));
            }

            Run(connection, "COMMIT");
            _isDone = true;
            shop.Run(Insert(own));
            return Task.CompletedTask;
        }
    }

    public static class LateFlag
    {
        private static bool _isDone;

        public static Task RunAsync(SetUpClients shop, string own)
        {
            shop.Run(Touch);
            if (!_isDone)
            {
                shop.RunUntraced(Insert("milk"));
            }

            shop.Run(Select);
            _isDone = true;
            shop.Run(Insert(own));
            return Task.CompletedTask;
        }
    }

    public static class OneWritingEntry
    {
        private static readonly ConcurrentDictionary<string, string> _tokens = [];

        public static Task RunAsync(SetUpClients shop, string own)
        {
            _tokens.GetOrAdd("admin", _ => shop.RunUntraced(Insert("milk")));
            shop.Run(Insert(own));
            _tokens.GetOrAdd(own, _ => shop.Run(Select));
            return Task.CompletedTask;
        }
    }

    public static class WriteBeforeLookupOfItsId
    {
        private static string? _id;

        public static Task RunAsync(SetUpClients shop, string own)
        {
            if (_id is null)
            {
                shop.RunUntraced(Insert("milk"));
            }

            _id ??= shop.Run(Select);
            shop.Run(Insert(own));
            return Task.CompletedTask;
        }
    }

    public static class ConditionAsArgument
    {
        private static string? _id;

        public static Task RunAsync(SetUpClients shop, string own)
        {
            Fill(shop, isFirst: _id is null);
            _id ??= shop.Run(Select);
            shop.Run(Insert(own));
            return Task.CompletedTask;
        }

        private static void Fill(SetUpClients shop, bool isFirst) => shop.Run(isFirst ? Insert("milk") : Select);
    }

    public static class LoopInsideLibrary
    {
        private static bool _isDone;

        public static Task RunAsync(SetUpClients shop, string own)
        {
            if (!_isDone)
            {
                Array.ForEach([true, false], isWrite =>
                {
                    if (!isWrite)
                    {
                        shop.Run(Select);
                        return;
                    }

                    shop.RunUntraced(Insert("milk"));
                });
                _isDone = true;
            }

            shop.Run(Insert(own));
            return Task.CompletedTask;
        }
    }

    public static class WriteBeforeItsEntry
    {
        private static readonly ConcurrentDictionary<string, string> _tokens = [];

        public static Task RunAsync(SetUpClients shop, string own)
        {
            if (!_tokens.ContainsKey("admin"))
            {
                shop.RunUntraced(Insert("milk"));
            }

            _tokens.GetOrAdd("admin", _ => shop.Run(Select));
            shop.Run(Insert(own));
            return Task.CompletedTask;
        }
    }
}
