using System.ComponentModel;
using Armadillo.Testing.Native;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Kits;

/// <summary>The directory of one topology. It is owned by the process that holds the lock on its owner file.</summary>
/// <remarks>
/// The directory is named <c>armadillo-NAME-DATE-…</c>, and lies in the system's temporary directory by default. Other users cannot read
/// it.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Workspace
{
    private readonly Retention _retention;
    private readonly WorkspaceLock _workspaceLock;
    private bool _released;

    internal Workspace(string directory, Retention retention, WorkspaceLock workspaceLock)
    {
        Directory = directory;
        _retention = retention;
        _workspaceLock = workspaceLock;
    }

    /// <summary>Full path.</summary>
    public string Directory { get; }

    /// <summary>The reason why the directory is kept after the run, or <see langword="null"/> if it will be deleted.</summary>
    public string? KeepReason { get; private set; }

    internal InstanceDirectories GetInstanceDirectories(string name) => new(Path.Combine(Directory, SafeName.From(name)));

    /// <summary>Creates the directories of one instance: data, tmp and log.</summary>
    internal InstanceDirectories CreateInstanceDirectories(string name)
    {
        var directories = GetInstanceDirectories(name);
        foreach (var old in new[] { directories.Data, directories.Temporary }.Where(System.IO.Directory.Exists))
        {
            // A removed instance of this name has left it. Its logs stay.
            WritableDirectory.Delete(old);
        }

        if (HostPlatform.IsPosix)
        {
            // The topology's directory may let another user pass, as whom one of its servers runs.
            PrivateFile.CreateDirectory(directories.Root);
        }

        System.IO.Directory.CreateDirectory(directories.Data);
        System.IO.Directory.CreateDirectory(directories.Temporary);
        System.IO.Directory.CreateDirectory(directories.Log);
        return directories;
    }

    /// <summary>Whether it stays after the stop, as far as is known.</summary>
    internal bool IsToBeKept => _retention == Retention.Keep || (_retention != Retention.Delete && KeepReason is not null);

    /// <summary>Whether the user has asked to keep it after every run.</summary>
    internal bool IsAlwaysKept => _retention == Retention.Keep;

    /// <summary>Keeps the directory after the stop. The first reason is reported.</summary>
    /// <param name="reason">For the message, for example <c>dbserver-1 crashed</c>.</param>
    public void Keep(string reason) => KeepReason ??= reason;

    /// <summary>Lets another process take over the directory, with the servers that use it.</summary>
    internal void HandOver()
    {
        _workspaceLock.HandOver();
        _released = true;
    }

    /// <summary>Deletes the directory although something asked to keep it, because the reason has been dealt with.</summary>
    internal void DeleteDespiteKeepReason()
    {
        if (_retention != Retention.Keep && System.IO.Directory.Exists(Directory))
        {
            Delete();
        }
    }

    /// <summary>Deletes the directory, or keeps it and marks it so that no later run takes it for abandoned.</summary>
    /// <returns>Whether it is gone.</returns>
    internal bool DeleteUnlessKept()
    {
        if (_released)
        {
            return !System.IO.Directory.Exists(Directory);
        }

        var keepReason = _retention switch
        {
            Retention.Keep => KeepReason ?? "asked for by the option Retention",
            Retention.Delete => null,
            _ => KeepReason,
        };
        if (keepReason is null)
        {
            Delete();
            return true;
        }

        KeepReason = keepReason;
        FileErrors.Ignore(DeleteUserSecrets);
        _workspaceLock.MarkKept(keepReason);
        _workspaceLock.Dispose();
        _released = true;
        return false;
    }

    private void DeleteUserSecrets()
    {
        var secrets = new DirectoryInfo(Directory).GetDirectories().Where(root => root.LinkTarget is null)
            .Select(root => new InstanceDirectories(root.FullName).UserSecrets);
        foreach (var directory in secrets.Where(System.IO.Directory.Exists))
        {
            WritableDirectory.Delete(directory);
        }
    }

    private void Delete()
    {
        // Held to the end, so that no other process takes the rest for abandoned; but Windows cannot delete an open file.
        if (!HostPlatform.IsPosix)
        {
            _workspaceLock.Dispose();
        }

        WritableDirectory.DeleteWorkspace(Directory);
        _workspaceLock.Dispose();
        _released = true;
    }
}

/// <summary>The directories of one instance.</summary>
/// <param name="Root">The instance's directory, which is also its working directory. Core files are written there.</param>
public sealed record InstanceDirectories(string Root)
{
    /// <summary>The directory for the server's data, which survives a restart.</summary>
    public string Data => Path.Combine(Root, "data");

    /// <summary>The directory for temporary files. The TMPDIR environment variable of the process points here.</summary>
    public string Temporary => Path.Combine(Root, "tmp");

    /// <summary>The directory for standard output, standard error and the server's log files.</summary>
    public string Log => Path.Combine(Root, "log");

    /// <summary>Files with secrets that the test author gave. They are deleted even when everything else is kept.</summary>
    internal string UserSecrets => Path.Combine(Root, "user-secrets");

    /// <summary>Where the disk with the data is mounted when disk faults are allowed.</summary>
    internal string Disk => Path.Combine(Root, ".disk");
}
