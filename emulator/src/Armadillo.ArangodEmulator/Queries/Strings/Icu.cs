using System.Runtime.InteropServices;

namespace Armadillo.ArangodEmulator.Queries.Strings;

/// <summary>
/// The machine's ICU library, with which arangod sorts text. It is loaded when a query first needs it. .NET's own binding would load it
/// at every start, would refuse to start without it, and cannot sort capitals first.
/// </summary>
internal sealed class Icu
{
    private const int OldestVersion = 50;
    private const int NewestVersion = 99;

    // UColAttribute and UColAttributeValue in unicode/ucol.h.
    private const int CaseFirst = 2;
    private const int Strength = 5;
    private const int Identical = 15;
    private const int UpperFirst = 25;

    private static readonly Lazy<Icu?> _installed = new(Load);

    private readonly OpenCollator _open;
    private readonly SetAttribute _setAttribute;
    private readonly CompareStrings _compare;
    private readonly MapCase _toUpper;
    private readonly MapCase _toLower;

    private Icu(nint library, string suffix)
    {
        _open = Import<OpenCollator>("ucol_open");
        _setAttribute = Import<SetAttribute>("ucol_setAttribute");
        _compare = Import<CompareStrings>("ucol_strcoll");
        _toUpper = Import<MapCase>("u_strToUpper");
        _toLower = Import<MapCase>("u_strToLower");

        T Import<T>(string name) => Marshal.GetDelegateForFunctionPointer<T>(NativeLibrary.GetExport(library, name + suffix));
    }

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate nint OpenCollator([MarshalAs(UnmanagedType.LPUTF8Str)] string locale, ref int status);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate void SetAttribute(nint collator, int attribute, int value, ref int status);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl, CharSet = CharSet.Unicode)]
    private delegate int CompareStrings(nint collator, string left, int leftLength, string right, int rightLength);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl, CharSet = CharSet.Unicode)]
    private delegate int MapCase(
        [Out] char[] result, int capacity, string text, int length, [MarshalAs(UnmanagedType.LPUTF8Str)] string locale, ref int status);

    /// <summary>Null on a machine without ICU.</summary>
    public static Icu? Installed => _installed.Value;

    /// <summary>Returns the order of a locale, or null if ICU rejects the locale. The collator lives as long as the process.</summary>
    public Comparison<string>? OpenOrder(string locale, bool capitalsFirst)
    {
        var status = 0;
        var collator = _open(locale, ref status);
        if (status > 0)
        {
            return null;
        }

        if (capitalsFirst)
        {
            _setAttribute(collator, CaseFirst, UpperFirst, ref status);
            _setAttribute(collator, Strength, Identical, ref status);
        }

        return (left, right) => _compare(collator, left, left.Length, right, right.Length);
    }

    public string ChangeCase(string text, string locale, bool toUpper)
    {
        // No character maps to more than three.
        var result = new char[(text.Length * 3) + 1];
        var status = 0;
        var map = toUpper ? _toUpper : _toLower;
        var length = map(result, result.Length, text, text.Length, locale, ref status);
        return new string(result, 0, length);
    }

    private static Icu? Load()
    {
        foreach (var (file, suffix) in Candidates())
        {
            if (NativeLibrary.TryLoad(file, out var library) && NativeLibrary.TryGetExport(library, "ucol_open" + suffix, out _))
            {
                return new Icu(library, suffix);
            }
        }

        return null;
    }

    private static IEnumerable<(string File, string SymbolSuffix)> Candidates()
    {
        if (OperatingSystem.IsWindows())
        {
            yield return ("icu.dll", "");
        }
        else if (OperatingSystem.IsMacOS())
        {
            yield return ("/usr/lib/libicucore.dylib", "");
        }
        else
        {
            for (var version = NewestVersion; version >= OldestVersion; version--)
            {
                yield return ($"libicui18n.so.{version}", $"_{version}");
            }
        }
    }
}
