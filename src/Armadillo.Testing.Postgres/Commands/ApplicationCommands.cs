using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Postgres.Commands;

/// <summary><c>armadillo app</c>: the applications on a server that <c>armadillo up postgres</c> has started.</summary>
internal static class ApplicationCommands
{
    private static readonly KeyValuePair<string, string> _name = new("name", "Name of the application");

    private delegate Task<string> Handler(ManagedApplications applications, IReadOnlyList<string> words, CancellationToken token);

    public static ServerCommandGroup All { get; } = new(
        "app",
        "Manages applications on a server that 'armadillo up postgres' has started, each with a database of its own.",
        [
            Create("list", "Lists the applications with their state and address.", [], static (apps, _, _) => Task.FromResult(apps.List())),
            Create(
                "create",
                "Copies, builds, migrates and starts an application, and creates its first account.",
                [_name, new("file", "JSON file in the application's folder that describes it")],
                static (apps, words, token) => apps.CreateAsync(
                    words[0],
                    words[1],
                    words[2].Length == 0 ? null : ManagedApplications.ParsePort(words[2]),
                    new Account(words[3], words[4], words[5]),
                    token),
                new("--port", "Port of the application. Default: a free one"),
                new("--account-email", "Email address of the first account"),
                new("--account-name", "Name of the first account. Default: its address"),
                new("ACCOUNT_PASSWORD", "password of the first account; without it, a random one is printed")),
            Create("start", "Starts a stopped application.", [_name], static (apps, words, token) => apps.StartAsync(words[0], token)),
            Create("stop", "Stops an application.", [_name], static (apps, words, token) => apps.StopAsync(words[0], token)),
            Create(
                "port",
                "Restarts an application on another port.",
                [_name, new("port", "The new port, 1024 to 65535")],
                static (apps, words, token) => apps.MoveAsync(words[0], ManagedApplications.ParsePort(words[1]), token)),
            Create(
                "rebuild",
                "Installs the application's folder as it is now and keeps its data. If a step fails, nothing changes.",
                [_name],
                static (apps, words, token) => apps.RebuildAsync(words[0], migrates: words[1].Length > 0, token),
                new ServerCommandOption("--migrate", "Also migrate the database", IsFlag: true)),
            Create(
                "delete",
                "Deletes an application with its database, user and files.",
                [_name],
                static (apps, words, token) => apps.DeleteAsync(words[0], token)),
        ]);

    private static ServerCommand Create(
        string name,
        string description,
        IReadOnlyList<KeyValuePair<string, string>> arguments,
        Handler handle,
        params IReadOnlyList<ServerCommandOption> options)
    {
        return new(name, description, arguments, RunAsync) { Options = options };

        Task<string> RunAsync(IServiceProvider services, IReadOnlyList<string> words, CancellationToken token)
        {
            var applications = services.GetRequiredService<ManagedApplications>();
            return applications.RunAsync(() => handle(applications, words, token), token);
        }
    }
}
