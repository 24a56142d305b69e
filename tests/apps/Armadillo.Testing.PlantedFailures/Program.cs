using System.Globalization;
using Armadillo.Testing;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.PlantedFailures;

// Runs each failure as a test and creates a numbered folder with the message of the test result (message.txt) and bundle.zip.
// Arguments: the folder, the folder with the compiled crashers, and numbers to run only those.
var folder = Path.GetFullPath(args[0]);
var failures = Failures.All(args[1]);
var wanted = args[2..].Select(number => int.Parse(number, CultureInfo.InvariantCulture)).ToHashSet();
foreach (var (failure, number) in failures.Select((failure, index) => (failure, index + 1)).Where(entry => wanted.Count == 0 || wanted.Contains(entry.Item2)))
{
    var target = Path.Combine(folder, number.ToString("00", CultureInfo.InvariantCulture));
    Directory.CreateDirectory(target);
    var work = Directory.CreateTempSubdirectory("planted-").FullName;
    if (!OperatingSystem.IsWindows())
    {
        // PostgreSQL runs as another user when this is run as root.
        File.SetUnixFileMode(work, File.GetUnixFileMode(work) | UnixFileMode.OtherExecute);
    }

    var message = await RunAsync(failure, new PlantedTest($"Shop.Tests.Test{number}"), work);
    await File.WriteAllTextAsync(Path.Combine(target, "message.txt"), message.Replace(work, "/tmp/work", StringComparison.Ordinal));
    foreach (var bundle in Directory.Exists(Path.Combine(work, "bundles")) ? Directory.GetFiles(Path.Combine(work, "bundles")) : [])
    {
        File.Move(bundle, Path.Combine(target, "bundle.zip"), overwrite: true);
    }

    Directory.Delete(work, recursive: true);
    Console.WriteLine(target);
}

static async Task<string> RunAsync(Failure failure, PlantedTest test, string work)
{
    await using var run = new AssemblyRun(static _ => { });
    using var entered = run.Enter();
    await using var fixture = new PlantedFixture(failure, work);
    try
    {
        await ((ITopologyFixture)fixture).StartAsync();
        var scope = await run.BeginAsync(test, typeof(object), [fixture], []);
        Exception? thrown = null;
        try
        {
            await failure.Body(fixture.Topology);
        }
        catch (Exception e)
        {
            thrown = e;
        }

        var problems = await scope.EndAsync(thrown is null ? TestOutcome.Passed : TestOutcome.Failed, thrown);
        return string.Join("\n\n", new[] { thrown }.Concat(problems).OfType<Exception>().Select(e => $"{e.GetType().FullName} : {e.Message}").Append(test.Output));
    }
    catch (Exception e)
    {
        return $"{e.GetType().FullName} : {e.Message}";
    }
    finally
    {
        // Errors while stopping are not part of the test.
        await Task.WhenAny(((ITopologyFixture)fixture).StopAsync());
    }
}
