using System.CommandLine;
using System.Diagnostics;
using System.IO.Compression;
using Armadillo.Testing.Tool.Errors;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Tool.Managing;

/// <summary><c>armadillo open</c>: shows a failure bundle.</summary>
internal static class OpenCommand
{
    private const string Prefix = "armadillo-open-";

    public static Command Create()
    {
        var bundle = new Argument<FileInfo>("bundle") { Description = "The zip file that a failed test has left" };
        var command = new Command("open", "Shows the failure bundle of a test in the browser.") { bundle };
        command.SetAction(parseResult =>
        {
            var file = parseResult.GetValue(bundle)!;
            if (!file.Exists)
            {
                throw new ToolException($"There is no file '{file.FullName}'. A failed test prints the path of its bundle.");
            }

            // A browser may still show younger bundles.
            MarkedDirectory.DeleteAbandoned(Prefix, minAge: TimeSpan.FromDays(1));
            using var directory = new MarkedDirectory(Prefix);
            try
            {
                ZipFile.ExtractToDirectory(file.FullName, directory.FullName);
            }
            catch (InvalidDataException e)
            {
                throw new ToolException($"'{file.FullName}' is not a failure bundle: {e.Message}");
            }

            Show(new Uri(Path.Combine(directory.FullName, "index.html")));
        });
        return command;
    }

    /// <summary>Prints an address and opens it in the browser, if there is one.</summary>
    public static void Show(Uri address)
    {
        Console.WriteLine(address);
        try
        {
            using var browser = Process.Start(new ProcessStartInfo(address.AbsoluteUri) { UseShellExecute = true });
        }
        catch (Exception e) when (e is System.ComponentModel.Win32Exception or PlatformNotSupportedException)
        {
            // There is no browser; the address has been printed.
        }
    }
}
