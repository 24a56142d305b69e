using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Logs;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing.Bundles;

/// <summary>
/// Everything known about one failed test in one file: a page that opens offline, the log files, the events, and files for Perfetto and the Aspire
/// dashboard. Unless it is a full one, it contains no secrets or core files, and of the data only the rows that the test has changed.
/// </summary>
/// <remarks>
/// HTTP requests to the servers get a <c>traceparent</c> header, so that they can be recorded. The kept directory has the complete logs and
/// the events of all tests.
/// </remarks>
internal static class FailureBundle
{
    private const long MaxTotalLogBytes = 20 * 1024 * 1024;
    private const long MaxTrafficAndCoreBytes = 1000L * 1000 * 1000;
    private const string PageResourceName = "Armadillo.Testing.Bundles.page.html";

    /// <summary>Writes the bundle.</summary>
    /// <param name="path">Path of the file to create.</param>
    /// <param name="topology">The topology.</param>
    /// <param name="test">Name of the test.</param>
    /// <param name="failure">Why it failed.</param>
    /// <param name="sections">Sections that only this bundle has.</param>
    /// <param name="isFull">Whether it contains core files and recorded traffic.</param>
    /// <param name="omitted">The tests whose records it leaves out; null for none.</param>
    /// <returns>The data on its page.</returns>
    public static BundleData Write(
        string path,
        Topology topology,
        string test,
        Exception? failure,
        IReadOnlyList<BundleSection> sections,
        bool isFull = false,
        EarlierTests? omitted = null)
    {
        var mask = topology.Parts.Secrets;
        mask.AddFiles();
        var files = topology.Parts.BundleFiles.Where(file => file.Value.Test == test && File.Exists(file.Value.Path))
            .OrderBy(file => file.Key, StringComparer.Ordinal).Select(file => (Name: file.Key, file.Value.Path)).ToList();
        var data = BundleSnapshot.Take(topology, mask, test, failure, sections, omitted) with
        {
            Frames =
            [
                .. files.Where(file => file.Name.EndsWith(".html", StringComparison.OrdinalIgnoreCase))
                    .Select(file => new BundleSection(file.Name, File.ReadAllText(file.Path))),
            ],
        };
        using var zip = new ZipArchive(File.Create(path), ZipArchiveMode.Create);
        Add("index.html", stream => stream.Write(Encoding.UTF8.GetBytes(ComposePage(data))));
        Add("events.jsonl", stream =>
        {
            using var events = new MemoryStream();
            EventLog.WriteJsonLines(events, BundleSnapshot.ListEvents(topology, omitted));
            stream.Write(Encoding.UTF8.GetBytes(mask.Apply(Encoding.UTF8.GetString(events.GetBuffer(), 0, (int)events.Length))));
        });
        Add("perfetto.json", stream => TraceFiles.WritePerfetto(stream, data));
        Add("aspire-logs.json", stream => TraceFiles.WriteOpenTelemetry(stream, data));
        foreach (var section in data.Sections)
        {
            Add($"{CreateFileName(section.Title)}.txt", stream => stream.Write(Encoding.UTF8.GetBytes(section.Text)));
        }

        files.ForEach(file => zip.CreateEntryFromFile(file.Path, $"files/{file.Name}", CompressionLevel.Fastest));

        // Smallest first, so that the space they do not need goes to the larger ones.
        var logs = topology.Instances.SelectMany(instance => ListLogs(instance, omitted)).OrderBy(log => log.Length).ToList();
        var remainingBytes = MaxTotalLogBytes;
        foreach (var (index, log) in logs.Index())
        {
            var text = mask.Apply(ReadEnd(log, remainingBytes / (logs.Count - index)));
            remainingBytes -= Math.Min(remainingBytes, text.Length);
            Add($"logs/{log.Instance}/{log.File.Name}", stream => stream.Write(Encoding.UTF8.GetBytes(text)));
        }

        remainingBytes = MaxTrafficAndCoreBytes;
        foreach (var file in (isFull ? FindTrafficAndCoreFiles(topology) : []).TakeWhile(file => (remainingBytes -= file.Length) >= 0))
        {
            Add($"raw/{Path.GetRelativePath(topology.Workspace.Directory, file.FullName).Replace("../", "", StringComparison.Ordinal)}", stream =>
            {
                using var content = new FileStream(file.FullName, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
                content.CopyTo(stream);
            });
        }

        return data;

        void Add(string name, Action<Stream> write)
        {
            using var stream = zip.CreateEntry(name, CompressionLevel.Fastest).Open();
            write(stream);
        }
    }

    /// <summary>Returns the page with its data embedded.</summary>
    public static string ComposePage(BundleData? data)
    {
        using var reader = new StreamReader(typeof(FailureBundle).Assembly.GetManifestResourceStream(PageResourceName)!);

        // A log line with a closing tag must not end the script element that contains it.
        var json = data is null ? "null" : JsonSerializer.Serialize(data, BundleJson.Default.BundleData).Replace("<", "\\u003c", StringComparison.Ordinal);
        return reader.ReadToEnd().Replace("/*data*/null", json, StringComparison.Ordinal);
    }

    private static string CreateFileName(string title) =>
        string.Join('-', string.Concat(title.ToLowerInvariant().Select(c => char.IsLetterOrDigit(c) ? c : ' ')).Split(' ', StringSplitOptions.RemoveEmptyEntries));

    /// <summary>Recorded traffic, then core files, which are larger.</summary>
    private static IEnumerable<FileInfo> FindTrafficAndCoreFiles(Topology topology) =>
        // The recorder of the option CaptureTraffic has no number.
        Directory.GetDirectories(topology.Workspace.Directory, $"{Topology.TrafficRole}*")
        .Select(root => new InstanceDirectories(root).Data).Where(Directory.Exists)
        .SelectMany(directory => Directory.GetFiles(directory, "*.pcap*"))
        .Concat(topology.CrashReports.All.Select(report => report.CoreFile).OfType<string>().Where(File.Exists))
        .Select(path => new FileInfo(path));

    private static IEnumerable<LogFile> ListLogs(Instance instance, EarlierTests? omitted)
    {
        var (start, end) = omitted?.FindLogs(instance) ?? default;
        LogFile[] logs =
        [
            new(instance.Name, new FileInfo(instance.Log.StandardOutputPath), start.Output, end.Output),
            new(instance.Name, new FileInfo(instance.Log.StandardErrorPath), start.Error, end.Error),
        ];
        return logs.Where(log => log.File.Exists);
    }

    private static string ReadEnd(LogFile log, long maxBytes)
    {
        using var file = log.File.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var later = Math.Max(log.OmittedEnd, log.File.Length - maxBytes);
        var startEnd = Math.Min(log.OmittedStart, later);
        var start = Math.Clamp(startEnd - (maxBytes - (log.File.Length - later)), 0, startEnd);
        var first = Read(start, startEnd);
        return first.Length == 0
            ? DescribeGap(later) + Read(later, log.File.Length)
            : DescribeGap(start) + first + DescribeGap(later - startEnd) + Read(later, log.File.Length);

        static string DescribeGap(long bytes) => bytes > 0 ? $"[... {bytes} bytes before this are left out ...]\n" : "";

        string Read(long from, long to)
        {
            file.Position = from;
            using var reader = new StreamReader(new FilePart(file, Math.Max(0, to - from)));
            return reader.ReadToEnd();
        }
    }

    /// <summary>A log file, and the part of it that earlier tests have caused.</summary>
    private sealed record LogFile(string Instance, FileInfo File, long OmittedStart, long OmittedEnd)
    {
        public long Length => File.Length - (OmittedEnd - OmittedStart);
    }
}
