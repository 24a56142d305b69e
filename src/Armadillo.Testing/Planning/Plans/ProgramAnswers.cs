using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Plans;

/// <summary>
/// Asks programs what they are, and keeps each answer as long as the program stays the same: its file by path, size and time, an image by its id.
/// Answers are also files in the user's cache directory, because a test process is short and a program asked anew costs each of them its start.
/// </summary>
internal sealed class ProgramAnswers(IServiceProvider services, string directory)
{
    private static readonly TimeSpan _maxAge = TimeSpan.FromDays(30);

    private readonly ConcurrentDictionary<string, ProgramAnswer> _answers = new(StringComparer.Ordinal);

    public ProgramAnswers(IServiceProvider services)
        : this(services, Path.Combine(HostPlatform.CacheDirectory, "armadillo-testing", "programs"))
    {
    }

    /// <summary>Asks all questions of an instance, further ones that follow from the answers included.</summary>
    /// <param name="instance">The instance.</param>
    /// <param name="allocation">Its directories, where the program runs and writes.</param>
    /// <param name="cancellationToken">Ends the programs.</param>
    /// <exception cref="ProcessLaunchException">A program cannot be started.</exception>
    public async Task<IReadOnlyList<ProgramAnswer>> AskAsync(InstanceSpec instance, InstanceAllocation allocation, CancellationToken cancellationToken)
    {
        List<ProgramAnswer> answers = [];
        while (instance.Questions(answers) is { Count: > 0 } questions)
        {
            answers.AddRange(await Task.WhenAll(questions.Select(question => AskAsync(instance, allocation, question, cancellationToken))).ConfigureAwait(false));
        }

        return answers;
    }

    /// <summary>Whether the answer can differ although the file is the same: a script may start any program.</summary>
    private static bool IsScript(string path)
    {
        using var file = File.OpenHandle(path);
        var start = new byte[2];
        return RandomAccess.Read(file, start, 0) == 2 && start.AsSpan().SequenceEqual("#!"u8);
    }

    private async Task<ProgramAnswer> AskAsync(InstanceSpec instance, InstanceAllocation allocation, ProgramQuestion question, CancellationToken cancellationToken)
    {
        var key = await FindKeyAsync(instance, question).ConfigureAwait(false);
        if (key is not null && (_answers.GetValueOrDefault(key) ?? Read(key)) is { } knownAnswer)
        {
            return _answers[key] = knownAnswer;
        }

        var answer = instance.Container is { } container
            ? await AskImageAsync(container, allocation, question, cancellationToken).ConfigureAwait(false)
            : await RunAsync(services.GetRequiredService<IProcessLauncher>(), CreateLaunch(allocation, question, BuildEnvironment(allocation, question)), cancellationToken).ConfigureAwait(false);
        if (key is not null)
        {
            _answers[key] = answer;
            Store(key, answer);
        }

        return answer;
    }

    /// <summary>Returns what the answer depends on; null when that is not known.</summary>
    private async Task<string?> FindKeyAsync(InstanceSpec instance, ProgramQuestion question)
    {
        List<string> parts = [question.Program, .. question.Arguments, .. question.Environment.Select(variable => $"{variable.Key}={variable.Value}")];
        if (instance.Container is { } container)
        {
            if (await services.GetRequiredService<IContainerEngine>().GetImageIdAsync(container.Image).ConfigureAwait(false) is not { } imageId)
            {
                return null;
            }

            parts.Add(imageId);
        }
        else
        {
            try
            {
                // An argument may be the program itself, as in 'dotnet server.dll'.
                foreach (var path in question.Arguments.Where(Path.IsPathFullyQualified).Prepend(ProgramLocator.Find(question.Program) ?? question.Program).Where(File.Exists))
                {
                    if (IsScript(path))
                    {
                        return null;
                    }

                    var file = new FileInfo(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path);
                    parts.Add(string.Create(CultureInfo.InvariantCulture, $"{file.FullName} {file.Length} {file.LastWriteTimeUtc.Ticks}"));
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                return null;
            }
        }

        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts))));
    }

    private async Task<ProgramAnswer> AskImageAsync(ContainerSpec container, InstanceAllocation allocation, ProgramQuestion question, CancellationToken cancellationToken)
    {
        var engine = services.GetRequiredService<IContainerEngine>();
        await engine.EnsureImagesAsync([container], static _ => { }, cancellationToken).ConfigureAwait(false);
        var launcher = await engine.CreateLauncherAsync($"question-{Path.GetFileName(Path.GetDirectoryName(allocation.Directories.Root))}").ConfigureAwait(false);
        await using (launcher.ConfigureAwait(false))
        {
            var launch = CreateLaunch(allocation, question, question.Environment) with
            {
                Container = new ContainerLaunch
                {
                    Spec = container with { Network = ContainerNetwork.Topology, Ports = new Dictionary<string, int>() },
                    Ports = [],
                    SharedDirectory = null,
                    WorkingDirectory = null,
                    PeersByPort = new Dictionary<int, PeerInstance>(),
                },
            };
            try
            {
                return await RunAsync(launcher, launch, cancellationToken).ConfigureAwait(false);
            }
            catch (ProcessLaunchException e)
                when (question.IsOptional && e.InnerException?.Message.Contains(question.Program, StringComparison.Ordinal) == true)
            {
                // The engine names a program that it cannot find. Any other failure must not be remembered as the answer.
                return new ProgramAnswer(127, "", e.Message);
            }
        }
    }

    private static Dictionary<string, string> BuildEnvironment(InstanceAllocation allocation, ProgramQuestion question)
    {
        var variables = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().ToDictionary(variable => (string)variable.Key, variable => (string?)variable.Value ?? "", StringComparer.Ordinal);
        variables["TMPDIR"] = allocation.Directories.Temporary;
        foreach (var (name, value) in question.Environment)
        {
            variables[name] = value;
        }

        return variables;
    }

    private static ProcessLaunch CreateLaunch(InstanceAllocation allocation, ProgramQuestion question, IReadOnlyDictionary<string, string> environment)
    {
        var output = Path.Combine(allocation.Directories.Temporary, $"answer-{Guid.NewGuid():N}");
        return new ProcessLaunch
        {
            Name = $"{allocation.Name} {question.Arguments[^1]}",
            FileName = question.Program,
            Arguments = question.Arguments,
            WorkingDirectory = allocation.Directories.Root,
            Environment = environment,
            StandardOutputPath = $"{output}.out",
            StandardErrorPath = $"{output}.err",
        };
    }

    private static async Task<ProgramAnswer> RunAsync(IProcessLauncher launcher, ProcessLaunch launch, CancellationToken cancellationToken)
    {
        var process = await launcher.LaunchAsync(launch, cancellationToken).ConfigureAwait(false);
        try
        {
            var exit = await process.Exited.WaitAsync(cancellationToken).ConfigureAwait(false);
            return new ProgramAnswer(
                exit.ExitCode ?? 128 + (exit.Signal?.Number ?? 0),
                await ReadOutputAsync(launch.StandardOutputPath, cancellationToken).ConfigureAwait(false),
                await ReadOutputAsync(launch.StandardErrorPath, cancellationToken).ConfigureAwait(false));
        }
        finally
        {
            await process.KillTreeAsync(CancellationToken.None).ConfigureAwait(false);
            File.Delete(launch.StandardOutputPath);
            File.Delete(launch.StandardErrorPath);
        }
    }

    /// <summary>A descendant may still have the file open, which Windows allows only if the reader does.</summary>
    private static async Task<string> ReadOutputAsync(string path, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete));
        return await reader.ReadToEndAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns a stored answer. When it cannot be read, asking again is always right.</summary>
    private ProgramAnswer? Read(string key)
    {
        var path = Path.Combine(directory, key);
        var answer = ReadFile(path);
        if (answer is not null)
        {
            FileErrors.Ignore(() => File.SetLastWriteTimeUtc(path, TimeProvider.System.GetUtcNow().UtcDateTime));
        }

        return answer;
    }

    /// <summary>Whether a file has a key as its name and a response as its content.</summary>
    private static bool IsOurs(FileInfo file) => Path.GetFileNameWithoutExtension(file.Name) is { Length: 2 * SHA256.HashSizeInBytes } key
        && (key + file.Extension.TrimStart('.')).All(char.IsAsciiHexDigitLower) && ReadFile(file.FullName) is not null;

    private static ProgramAnswer? ReadFile(string path)
    {
        try
        {
            if (File.Exists(path) && JsonSerializer.Deserialize<ProgramAnswer>(File.ReadAllText(path)) is { Output: not null } answer)
            {
                return answer;
            }

            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    /// <summary>Stores only success: a failure may have a cause that has nothing to do with the program.</summary>
    private void Store(string key, ProgramAnswer answer)
    {
        if (answer.ExitCode != 0)
        {
            return;
        }

        // Without a stored answer, the next process asks again.
        FileErrors.Ignore(() =>
        {
            Directory.CreateDirectory(directory);
            var unfinished = Path.Combine(directory, $"{key}.{Guid.NewGuid():N}");
            File.WriteAllText(unfinished, JsonSerializer.Serialize(answer));
            File.Move(unfinished, Path.Combine(directory, key), overwrite: true);
            var files = new DirectoryInfo(directory).EnumerateFiles();
            foreach (var file in files.Where(file => TimeProvider.System.GetUtcNow() - file.LastWriteTimeUtc > _maxAge && IsOurs(file)))
            {
                file.Delete();
            }
        });
    }
}
