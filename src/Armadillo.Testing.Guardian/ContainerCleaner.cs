using System.Text;
using Armadillo.Testing.Processes.Guarding;

namespace Armadillo.Testing.Guardian;

/// <summary>
/// Deletes the containers, networks and volumes of a host that died. They are not below the guardian: the engine owns them, and
/// their labels are all that distinguishes them.
/// </summary>
internal sealed class ContainerCleaner
{
    private const int MaxParallelDeletions = 4;
    private const int FirstPauseMilliseconds = 100;
    private const int MaxPauseMilliseconds = 1000;

    /// <summary>How long the engine may take for a request that was under way, or refuse a deletion.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (EngineSocket Engine, string PathPrefix)> _engines = [];

    /// <summary>Remembers an engine and the label by which this host marks what it creates there.</summary>
    internal void Guard(Frame frame)
    {
        var address = Convert.FromHexString(Encoding.ASCII.GetString(frame.ReadBytes()));
        var label = Encoding.UTF8.GetString(frame.ReadBytes());
        var pathPrefix = Encoding.UTF8.GetString(frame.ReadBytes());
        lock (_lock)
        {
            _engines[label] = (new EngineSocket(address), pathPrefix);
        }
    }

    /// <summary>Forgets an engine, because the host has deleted everything itself.</summary>
    internal void Release(Frame frame)
    {
        lock (_lock)
        {
            _ = _engines.Remove(Encoding.UTF8.GetString(frame.ReadBytes()));
        }
    }

    /// <summary>Deletes everything, in the background.</summary>
    /// <param name="hasHostDied">Whether the host has ended without saying so, perhaps in the middle of a request.</param>
    /// <returns>The threads that do it.</returns>
    internal List<Thread> DeleteAll(Func<bool> hasHostDied)
    {
        lock (_lock)
        {
            var threads = new List<Thread>();
            foreach (var (label, (engine, pathPrefix)) in _engines)
            {
                threads.Add(new Thread(() => Delete(engine, pathPrefix, label, hasHostDied)) { IsBackground = true });
                threads[^1].Start();
            }

            return threads;
        }
    }

    private static void Delete(EngineSocket engine, string prefix, string label, Func<bool> hasHostDied)
    {
        var deadline = Environment.TickCount64 + (long)Timeout.TotalMilliseconds;
        _ = DeleteOnce(engine, prefix, label);
        for (var pause = FirstPauseMilliseconds; Environment.TickCount64 < deadline; pause = Math.Min(2 * pause, MaxPauseMilliseconds))
        {
            // The engine completes requests even after their sender has died (moby/moby#24858), a busy one seconds later. Then an empty
            // list proves nothing.
            Pause.For(pause);
            if (DeleteOnce(engine, prefix, label) == 0 && !hasHostDied())
            {
                return;
            }
        }
    }

    /// <summary>Asks the engine to delete what has the label now.</summary>
    /// <returns>How much was found.</returns>
    private static int DeleteOnce(EngineSocket engine, string prefix, string label)
    {
        // In this order: networks and volumes can be deleted only when no container uses them.
        return DeleteListed("containers/json?all=1&", "\"/", static name => $"containers/{name}?force=1&v=1")
            + DeleteListed("networks?", "\"Name\":\"", static name => $"networks/{name}")
            + DeleteListed("volumes?", "\"Name\":\"", static name => $"volumes/{name}?force=1");

        int DeleteListed(string list, string textBeforeName, Func<string, string> getTarget)
        {
            var request = $"{prefix}/{list}filters=%7B%22label%22%3A%5B%22{label}%22%5D%7D";
            var response = Encoding.UTF8.GetString(engine.Request("GET", request));

            // A container of an image that the user has committed from ours inherits the labels. Only ours has the name that they state.
            var found = ExtractValues(response, "\"armadillo.name\":\"")
                .FindAll(name => response.Contains($"{textBeforeName}{name}\"", StringComparison.Ordinal));
            DeleteEach(engine, found.ConvertAll(name => $"{prefix}/{getTarget(name)}"));
            return found.Count;
        }
    }

    private static void DeleteEach(EngineSocket engine, List<string> targets)
    {
        var next = -1;
        var threads = new List<Thread>();
        for (var index = 0; index < Math.Min(MaxParallelDeletions, targets.Count); index++)
        {
            threads.Add(new Thread(() =>
            {
                while (Interlocked.Increment(ref next) is var targetIndex && targetIndex < targets.Count)
                {
                    _ = engine.Request("DELETE", targets[targetIndex]);
                }
            })
            {
                IsBackground = true,
            });
            threads[^1].Start();
        }

        threads.ForEach(thread => thread.Join());
    }

    /// <summary>Returns the values after a key. A JSON parser would make this program several times as large.</summary>
    private static List<string> ExtractValues(string text, string key)
    {
        var values = new List<string>();
        for (var position = text.IndexOf(key, StringComparison.Ordinal); position >= 0; position = text.IndexOf(key, position, StringComparison.Ordinal))
        {
            position += key.Length;
            values.Add(text[position..text.IndexOf('"', position)]);
        }

        return values;
    }
}
