using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;
using Armadillo.Testing.Native;
using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Processes;

/// <summary>The access token of this process without the rights of an administrator.</summary>
[SupportedOSPlatform("windows")]
internal static unsafe partial class WindowsRestrictedToken
{
    private const nint CurrentProcess = -1;
    private const uint DisableMaxPrivilege = 1;
    private const int TokenDefaultDacl = 6;

    /// <exception cref="Win32Exception">Windows refused.</exception>
    internal static SafeAccessTokenHandle Create()
    {
        var token = Restrict();

        // What an elevated process creates is open to administrators only, so the process could not open its own pipes and children.
        var acl = new RawSecurityDescriptor($"D:(A;;GA;;;{WindowsAcl.CurrentUser.Value})(A;;GA;;;SY)").DiscretionaryAcl!;
        var bytes = new byte[acl.BinaryLength];
        acl.GetBinaryForm(bytes, 0);
        fixed (byte* pinned = bytes)
        {
            var pointer = pinned;
            if (SetTokenInformation(token, TokenDefaultDacl, &pointer, sizeof(nint)) == 0)
            {
                var error = new Win32Exception();
                token.Dispose();
                throw error;
            }
        }

        return token;
    }

    private static SafeAccessTokenHandle Restrict()
    {
        if (OpenProcessToken(CurrentProcess, TokenAccessLevels.AllAccess, out var handle) == 0)
        {
            throw new Win32Exception();
        }

        using var own = new SafeAccessTokenHandle(handle);
        fixed (byte* administrators = ToBytes(WellKnownSidType.BuiltinAdministratorsSid))
        fixed (byte* powerUsers = ToBytes(WellKnownSidType.BuiltinPowerUsersSid))
        {
            // Two SID_AND_ATTRIBUTES.
            var groups = stackalloc nint[] { (nint)administrators, 0, (nint)powerUsers, 0 };
            return CreateRestrictedToken(own, DisableMaxPrivilege, 2, groups, 0, 0, 0, 0, out var restricted) != 0
                ? new SafeAccessTokenHandle(restricted)
                : throw new Win32Exception();
        }
    }

    private static byte[] ToBytes(WellKnownSidType group)
    {
        var identifier = new SecurityIdentifier(group, domainSid: null);
        var bytes = new byte[identifier.BinaryLength];
        identifier.GetBinaryForm(bytes, 0);
        return bytes;
    }

    [LibraryImport("advapi32.dll", SetLastError = true)]
    private static partial int OpenProcessToken(nint process, TokenAccessLevels access, out nint token);

    [LibraryImport("advapi32.dll", SetLastError = true)]
    private static partial int CreateRestrictedToken(
        SafeHandle token, uint flags, int disabledCount, nint* disabled, int privilegeCount, nint privileges, int restrictedCount,
        nint restricted, out nint newToken);

    [LibraryImport("advapi32.dll", SetLastError = true)]
    private static partial int SetTokenInformation(SafeHandle token, int kind, void* information, int length);
}
