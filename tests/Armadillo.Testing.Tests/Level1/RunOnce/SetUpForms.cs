using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;

namespace Armadillo.Testing.Tests.Level1.RunOnce;

/// <summary>Ways in which set-ups use static fields. Each class is run by one test, because its state cannot be reset.</summary>
[SuppressMessage("Performance", "CA1810", Justification = "An explicit static constructor runs at a known moment.")]
internal static class SetUpForms
{
    /// <summary>The search cannot know what a delegate does, as it cannot for a driver.</summary>
    private static readonly Func<string> _server = () => "token";

    private static string Write() => _server();

    private static async Task<string> WriteAsync()
    {
        await Task.Yield();
        return Write();
    }

    public static class Flag
    {
        private static bool _isDone;

        public static void Run()
        {
            if (!_isDone)
            {
                Write();
                _isDone = true;
            }
        }
    }

    public static class FlagAfterBlock
    {
        private static bool _isDone;

        public static void Run()
        {
            if (!_isDone)
            {
                Write();
            }

            _isDone = true;
        }
    }

    public static class InvertedFlag
    {
        private static volatile bool _isFirst = true;

        public static void Run()
        {
            if (_isFirst)
            {
                Write();
                _isFirst = false;
            }
        }
    }

    public static class PropertyInCondition
    {
        private static bool IsDone { get; set; }

        public static void Run()
        {
            if (!IsDone && Environment.ProcessorCount > 0)
            {
                Write();
                IsDone = true;
            }
        }
    }

    public static class EarlyReturnInSemaphore
    {
        private static readonly SemaphoreSlim _gate = new(1);
        private static bool _isDone;

        public static async Task RunAsync()
        {
            await _gate.WaitAsync();
            try
            {
                if (_isDone)
                {
                    return;
                }

                await WriteAsync();
                _isDone = true;
            }
            finally
            {
                _gate.Release();
            }
        }
    }

    public static class CachedResult
    {
        private static string? _token;

        public static async Task RunAsync() => _token ??= await WriteAsync();
    }

    public static class EmptyText
    {
        private static string _token = "";

        public static void Run()
        {
            if (string.IsNullOrEmpty(_token))
            {
                _token = Write();
            }
        }
    }

    public static class CachedTask
    {
        private static Task? _task;

        public static async Task RunAsync() => await (_task ??= WriteAsync());
    }

    public static class InitializedTask
    {
        private static readonly Task _task;

        static InitializedTask() => _task = WriteAsync();

        public static async Task RunAsync() => await _task;
    }

    public static class LazyTask
    {
        private static readonly Lazy<Task> _task = new(WriteAsync);

        public static async Task RunAsync() => await _task.Value;
    }

    public static class EnsuredValue
    {
        private static string? _token;

        public static void Run() => LazyInitializer.EnsureInitialized(ref _token, Write);
    }

    public static class ConcurrentCache
    {
        private static readonly ConcurrentDictionary<string, string> _tokens = [];

        public static void Run() => _tokens.GetOrAdd("admin", _ => Write());
    }

    public static class CacheInLoop
    {
        private static readonly Dictionary<int, string> _tokens = [];

        public static void Run()
        {
            for (var role = 0; role < 1; role++)
            {
                if (!_tokens.TryGetValue(role, out _))
                {
                    _tokens[role] = Write();
                }
            }
        }
    }

    public static class Singleton
    {
        private static readonly Seeder _seeder = new();

        public static void Run() => _seeder.Seed();
    }

    public static class Sentinel
    {
        private static long _id = -1;

        public static void Run()
        {
            if (_id < 0)
            {
                _id = Write().Length;
            }
        }
    }

    public static class CompletionSource
    {
        private static readonly TaskCompletionSource _done = new();

        public static void Run()
        {
            if (!_done.Task.IsCompleted)
            {
                Write();
                _done.SetResult();
            }
        }
    }

    public static class DisposalAfterFlag
    {
        private static bool _isDone;

        public static async Task RunAsync()
        {
            if (!_isDone)
            {
                await using var connection = new MemoryStream();
                await WriteAsync();
                _isDone = true;
            }
        }
    }

    public static class HeaderOfClient
    {
        private static HttpClient? _client;

        public static async Task RunAsync()
        {
            _client ??= new HttpClient();
            if (_client.DefaultRequestHeaders.Authorization is null)
            {
                var token = await WriteAsync();
                _client.DefaultRequestHeaders.Authorization = new("Bearer", token);
            }
        }
    }

    public static class FlagAfterHeader
    {
        private static bool _isDone;

        public static void Run()
        {
            using var client = new HttpClient();
            var previous = client.DefaultRequestHeaders.Authorization;
            if (!_isDone)
            {
                Write();
                _isDone = true;
            }

            client.DefaultRequestHeaders.Authorization = previous;
        }
    }

    public static class BehindInterface
    {
        private static readonly ISeeder[] _seeders = [new Admins()];
        private static bool _isDone;

        private interface ISeeder
        {
            void Seed();
        }

        public static void Run() => Array.ForEach(_seeders, seeder => seeder.Seed());

        private sealed class Admins : ISeeder
        {
            public void Seed()
            {
                if (!_isDone)
                {
                    Write();
                    _isDone = true;
                }
            }
        }
    }

    public static class BehindBaseClass
    {
        [SuppressMessage("Performance", "CA1859", Justification = "The declared type is under test.")]
        private static readonly Base _seeder = new Admins();

        public static void Run() => _seeder.Seed();

        private abstract class Base
        {
            public abstract void Seed();
        }

        private sealed class Admins : Base
        {
            private string? _token;

            public override void Seed() => _token ??= Write();
        }
    }

    public static class InsideSingleton
    {
        private static readonly Context _context = new();

        public static void Run() => _context.Seeder.Seed();
    }

    public static class FlagFirst
    {
        private static bool _isDone;

        public static async Task RunAsync()
        {
            var isFirst = !_isDone;
            _isDone = true;
            if (isFirst)
            {
                await WriteAsync();
            }
        }
    }

    public static class ExchangedFlag
    {
        private static int _runs;

        public static void Run()
        {
            if (Interlocked.Exchange(ref _runs, 1) == 0)
            {
                Write();
            }
        }
    }

    public static class UserCount
    {
        private static int _users;

        public static void Run()
        {
            if (_users++ == 0)
            {
                Write();
            }
        }
    }

    public static class SetOfNames
    {
        private static readonly HashSet<string> _names = [];

        public static void Run()
        {
            if (_names.Add("schema"))
            {
                Write();
            }
        }
    }

    public static class AssignedByEachRun
    {
        private static string? _token;

        public static async Task RunAsync()
        {
            _token = await WriteAsync();
            if (_token.Length == 0)
            {
                _token = Write();
            }
        }
    }

    public static class ReplacedByEachRun
    {
        private static string? _token;

        public static void Run()
        {
            if (_token is not null)
            {
                Write();
            }

            _token = Write();
        }
    }

    public static class Counter
    {
        private static int _runs;

        public static async Task RunAsync()
        {
            Interlocked.Increment(ref _runs);
            await WriteAsync();
        }
    }

    public static class ListForTearDown
    {
        private static readonly List<string> _ids = [];

        public static void Run() => _ids.Add(Write());

        public static void TearDown()
        {
            if (_ids.Count > 0)
            {
                Write();
                _ids.Clear();
            }
        }
    }

    public static class ClearedByTearDown
    {
        private static bool HasRows { get; set; }

        public static void Run() => HasRows = Write() is not null;

        public static void TearDown()
        {
            if (HasRows)
            {
                Write();
                HasRows = false;
            }
        }
    }

    public static class CachedOptions
    {
        private static readonly Lazy<string> _name = new(() => Guid.NewGuid().ToString());
        private static UriBuilder? _options;

        public static void Run()
        {
            Write();
            _options ??= new UriBuilder { Path = _name.Value };
        }
    }

    public static class InitializerWithoutRequest
    {
        private static readonly string _name;

        static InitializerWithoutRequest() => _name = Write();

        public static void Run() => GC.KeepAlive(_name);
    }

    public static class SingletonOfEachRun
    {
        private static Seeder? _seeder;

        public static void Run()
        {
            _seeder = new Seeder();
            _seeder.Seed();
        }
    }

    public static class CachedConnectionString
    {
        private static readonly Lazy<string> _address = new(() =>
        {
            var builder = new DbConnectionStringBuilder();
            builder.Add("Host", "127.0.0.1");
            return builder.ConnectionString;
        });

        public static void Run() => GC.KeepAlive(Write() + _address.Value);
    }

    public static class LoginOfEachRun
    {
        private static readonly HttpClient _client = new();

        public static void Run()
        {
            if (_client.BaseAddress is null)
            {
                _client.DefaultRequestHeaders.Authorization = new("Bearer", Write());
            }
        }
    }

    public static class ClientOfEachRun
    {
        private static HttpClient? _client;

        public static void Run()
        {
            _client = new HttpClient();
            if (_client.DefaultRequestHeaders.Authorization is null)
            {
                _client.DefaultRequestHeaders.Authorization = new("Bearer", Write());
            }
        }
    }

    public static class ReplacedInsideSingleton
    {
        private static readonly Context _context = new();

        public static void Run()
        {
            _context.Seeder = new Seeder();
            _context.Seeder.Seed();
        }
    }

    private sealed class Context
    {
        public Seeder Seeder { get; set; } = new();
    }

    private sealed class Seeder
    {
        private bool _isDone;

        public void Seed()
        {
            if (!_isDone)
            {
                Write();
                _isDone = true;
            }
        }
    }
}
