using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Armadillo.Testing.Native;

/// <summary>Access control lists that admit only the current user.</summary>
[SupportedOSPlatform("windows")]
internal static class WindowsAcl
{
    public static SecurityIdentifier CurrentUser
    {
        get
        {
            using var identity = WindowsIdentity.GetCurrent();
            return identity.User!;
        }
    }

    /// <summary>Whether the file was made private itself. Every file in a private directory inherits such a rule, secret or not.</summary>
    public static bool IsPrivate(string path)
    {
        try
        {
            var user = CurrentUser;
            var rules = new FileInfo(path).GetAccessControl(AccessControlSections.Access)
                .GetAccessRules(includeExplicit: true, includeInherited: true, typeof(SecurityIdentifier))
                .Cast<FileSystemAccessRule>().Where(rule => rule.AccessControlType == AccessControlType.Allow).ToList();
            return rules.Count > 0 && rules.TrueForAll(rule =>
                !rule.IsInherited && rule.IdentityReference is SecurityIdentifier account && (account == user || CanReadAnything(account)));
        }
        catch (Exception e) when (e is NotSupportedException or InvalidOperationException)
        {
            // The file system has no such lists, or the file is being deleted.
            return false;
        }
    }

    /// <summary>Creates a file that is private from its first moment.</summary>
    public static FileStream CreatePrivateFile(string path)
    {
        var security = new FileSecurity();
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        security.AddAccessRule(new FileSystemAccessRule(CurrentUser, FileSystemRights.FullControl, AccessControlType.Allow));
        const FileSystemRights Rights = FileSystemRights.Write | FileSystemRights.Synchronize;
        return new FileInfo(path).Create(FileMode.Create, Rights, FileShare.Read, bufferSize: 4096, FileOptions.None, security);
    }

    /// <summary>Makes a directory private, with everything in it that inherits its permissions.</summary>
    public static void MakePrivate(DirectoryInfo directory)
    {
        const InheritanceFlags Contents = InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit;
        var security = new DirectorySecurity();
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        security.AddAccessRule(new(CurrentUser, FileSystemRights.FullControl, Contents, PropagationFlags.None, AccessControlType.Allow));
        try
        {
            // Setting the list visits every file below the directory, which takes long for a cache.
            var present = directory.GetAccessControl(AccessControlSections.Access);
            var rules = present.GetAccessRules(includeExplicit: true, includeInherited: true, typeof(SecurityIdentifier));
            if (!present.AreAccessRulesProtected || rules is not [{ } rule] || rule.IdentityReference != CurrentUser)
            {
                directory.SetAccessControl(security);
            }
        }
        catch (NotSupportedException)
        {
            // The file system has no such lists.
        }
    }

    private static bool CanReadAnything(SecurityIdentifier account) =>
        account.IsWellKnown(WellKnownSidType.LocalSystemSid) || account.IsWellKnown(WellKnownSidType.BuiltinAdministratorsSid);
}
