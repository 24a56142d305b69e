using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Armadillo.FailurePoints;
using Armadillo.Testing.Hooks;

/// <summary>
/// Keeps an application from foreign servers, and can make the start and the end of each outgoing call a failure point. .NET runs it in the
/// application's process before <c>Main</c>. It must use nothing but the framework, because no dependency would be available there.
/// </summary>
[SuppressMessage("Design", "CA1050", Justification = ".NET looks for this name without a namespace.")]
internal static class StartupHook
{
    private const int MaxTextLength = 200;

    private static int _errorCount;

    public static void Initialize()
    {
        ForeignServerHook.Start();
        if (Environment.GetEnvironmentVariable(TestHostClient.ActivitiesVariable) is null
            || TestHostClient.FromEnvironment() is not { } client)
        {
            return;
        }

        // Also to sources without points, because they carry the trace id of the caller.
        ActivitySource.AddActivityListener(new ActivityListener
        {
            ShouldListenTo = static source => !source.Name.StartsWith("Experimental.", StringComparison.Ordinal),
            Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStarted = activity => Hit(client, activity, isStart: true),
            ActivityStopped = activity => Hit(client, activity, isStart: false),
        });
    }

    private static void Hit(TestHostClient client, Activity activity, bool isStart)
    {
        // Whether a call opens a connection depends on the pool.
        if (activity.Kind is not (ActivityKind.Client or ActivityKind.Producer)
            || activity.OperationName.StartsWith("CONNECT", StringComparison.Ordinal))
        {
            return;
        }

        if (FindInjectedFailure(client, activity, isStart) is { } failure)
        {
            throw failure;
        }
    }

    /// <summary>Keeps the rule of the core's <c>HookBoundary</c>, which this process cannot load.</summary>
    private static IOException? FindInjectedFailure(TestHostClient client, Activity activity, bool isStart)
    {
        try
        {
            var group = $"{(isStart ? "before" : "after")} {activity.Source.Name}";
            var response = client.Ask(group, isStart ? group : $"{group}: {Describe(activity)}");
            return TestHostClient.Parse(response) is (TestHostClient.Throw, var message) ? new IOException(message) : null;
        }
        catch (Exception e)
        {
            if (Interlocked.Increment(ref _errorCount) == 1)
            {
                Console.Error.WriteLine($"[armadillo] warning: the library could not report a call ({e.GetType().Name}).");
            }

            return null;
        }
    }

    /// <summary>Libraries add these tags after the start. A query string may contain secrets.</summary>
    private static string Describe(Activity activity)
    {
        var text = (activity.GetTagItem("db.query.text") ?? activity.GetTagItem("db.statement")) as string
            ?? (Uri.TryCreate(activity.GetTagItem("url.full") as string, UriKind.Absolute, out var url)
                ? $"{activity.GetTagItem("http.request.method")} {url.AbsolutePath}"
                : activity.DisplayName);
        text = string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

        // By the ellipsis, the test host recognizes a secret that was cut.
        return text.Length > MaxTextLength ? text[..MaxTextLength] + "…" : text;
    }
}
