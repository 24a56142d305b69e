using Armadillo.Testing.Inference;

namespace Armadillo.Testing.Tests.Level1.RunOnce;

/// <summary>In each set-up, a call of the delegate stands for a request.</summary>
public sealed class WorkLocatorTests
{
    [Theory]
    [InlineData(typeof(Flag), "Outside AtStart Inside Outside")]
    [InlineData(typeof(Awaiting), "Outside Unknown Outside AtStart Unknown Inside Outside")]
    [InlineData(typeof(Factory), "Outside AtStart Outside")]
    [InlineData(typeof(Loop), "Inside Inside")]
    [InlineData(typeof(Handler), "AtStart Inside Outside")]
    public async Task The_stack_tells_the_requests_of_guarded_work_from_the_others(Type setUp, string expected)
    {
        var code = Assert.Single(new StaticStateSearch().FindGuards([setUp])).Value;
        var places = new List<CallerPlace>();
        var runAsync = setUp.GetMethod("RunAsync")!.CreateDelegate<Func<Action, Task>>();

        await runAsync(() =>
        {
            var callers = CallStack.ReadCallers()
                .FindAll(frame => frame.Method.DeclaringType == setUp || frame.Method.DeclaringType!.DeclaringType == setUp);
            places.Add(code.Locator.Locate(callers, mayRunBesideSetUp: false));
        });

        Assert.Equal(expected, string.Join(' ', places));
    }

    private static class Flag
    {
        private static bool _isDone;

        public static Task RunAsync(Action send)
        {
            send();
            if (!_isDone && Environment.ProcessorCount > 0)
            {
                send();
                send();
                _isDone = true;
            }

            send();
            return Task.CompletedTask;
        }
    }

    private static class Awaiting
    {
        private static bool _isDone;

        public static async Task RunAsync(Action send)
        {
            await SendTwiceAsync(send);
            send();
            await SeedAsync(send);
            send();
        }

        private static async Task SeedAsync(Action send)
        {
            if (_isDone || Environment.ProcessorCount == 0)
            {
                return;
            }

            await SendTwiceAsync(send);
            send();
            _isDone = true;
        }

        private static async Task SendTwiceAsync(Action send)
        {
            send();
            await Task.Yield();
            send();
        }
    }

    private static class Factory
    {
        private static readonly Lazy<int> _value = new(() =>
        {
            _send!();
            return 1;
        });

        private static Action? _send;

        public static Task RunAsync(Action send)
        {
            _send = send;
            send();
            _ = _value.Value;
            send();
            return Task.CompletedTask;
        }
    }

    private static class Loop
    {
        private static bool _isDone;

        public static Task RunAsync(Action send)
        {
            if (!_isDone)
            {
                for (var round = 0; round < 2; round++)
                {
                    send();
                }

                _isDone = true;
            }

            return Task.CompletedTask;
        }
    }

    private static class Handler
    {
        private static Version? _version;

        public static Task RunAsync(Action send)
        {
            if (_version is null)
            {
                try
                {
                    send();
                    _version = Version.Parse("none");
                }
                catch (ArgumentException)
                {
                    send();
                    _version = new Version();
                }
            }

            send();
            return Task.CompletedTask;
        }
    }
}
