using System.Collections.Immutable;
using System.Text.Json;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Adds the entries for new findings to the file of accepted findings, without a reason.</summary>
/// <param name="path">The file, which other test processes may write too.</param>
internal sealed class EntryWriter(string path)
{
    private static readonly TimeSpan _lockTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A test that has ended reads it while the sweep of another adds to it.</summary>
    private ImmutableHashSet<AcceptedFinding> _saved = [];

    /// <summary>How many entries it has added.</summary>
    public int AddedCount { get; private set; }

    /// <summary>Why the file could not be written; null when it could.</summary>
    public string? Failure { get; private set; }

    /// <summary>Returns whether the file is known to have the entry for a finding.</summary>
    public bool HasSaved(AcceptedFinding finding) => _saved.Contains(finding);

    public async Task AddAsync(IEnumerable<AcceptedFinding> findings)
    {
        var unsaved = findings.Except(_saved).ToList();
        if (unsaved.Count == 0 || Failure is not null)
        {
            return;
        }

        try
        {
            var target = AtomicFile.FollowLinks(path);
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            var fileLock = await LockAsync($"{target}.lock").ConfigureAwait(false);
            await using var releasesLock = fileLock.ConfigureAwait(false);
            Append(target, unsaved);
            _saved = _saved.Union(unsaved);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException or InvalidDataException)
        {
            Failure = e.Message;
        }
    }

    /// <summary>The file itself cannot hold the lock, because each write replaces it.</summary>
    private static async Task<FileStream> LockAsync(string lockPath)
    {
        var (start, schedule) = (TimeProvider.System.GetTimestamp(), default(PollSchedule));
        while (true)
        {
            try
            {
                return new FileStream(lockPath, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, 0, FileOptions.DeleteOnClose);
            }
            catch (IOException) when (TimeProvider.System.GetElapsedTime(start) < _lockTimeout)
            {
                await Task.Delay(schedule.Next(PollSchedule.LongestPause), TimeProvider.System).ConfigureAwait(false);
            }
        }
    }

    /// <summary>The file is read again, because another process or its user may have changed it since the run began.</summary>
    private void Append(string target, List<AcceptedFinding> findings)
    {
        // Text in a code page is refused, because writing it back would destroy it.
        var file = new AcceptedFile(File.Exists(target) ? TextFile.Read(target) : "");
        var present = new AcceptedFindings(target, file.ReadEntries());
        var missing = findings.FindAll(finding => !present.Contains(finding));
        if (missing.Count > 0)
        {
            AtomicFile.Write(target, file.Append(missing.Select(finding => finding.ToEntry())));
            AddedCount += missing.Count;
        }
    }
}
