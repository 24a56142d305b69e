namespace Armadillo.Testing.Containers.Tests;

/// <summary>An image with programs that are installed on this machine. Its entry point fails, as an official one may that expects its own directories and user.</summary>
internal static class DebianImage
{
    /// <summary>Copies files and their libraries to their real paths, because directories such as /lib are links.</summary>
    private const string Copy = """
        tar -cP $DIRECTORIES | tar -x -C root
        tools=$(dpkg -L coreutils sed grep mawk hostname dash | grep '^/.*/bin/\|^/bin/')
        cp -L $tools root/usr/bin/
        libraries=$(find $DIRECTORIES -type f \( -name '*.so' -o -perm -u+x \) | xargs ldd $PROGRAMS $tools 2>/dev/null | grep -o '/[^ :]*\.so[^ :]*' | sort -u)
        for file in $PROGRAMS $libraries; do
          directory=$(realpath "$(dirname "$file")")
          mkdir -p "root$directory"
          cp -L "$file" "root$directory/"
        done
        ln -sf mawk root/usr/bin/awk
        cp /etc/passwd /etc/group root/etc/
        chmod 1777 root/tmp
        """;

    /// <param name="name">Name of the image.</param>
    /// <param name="programs">Paths of programs.</param>
    /// <param name="directories">Directories that they need.</param>
    /// <param name="searchPath">Where the image finds programs first.</param>
    /// <param name="script">Makes further changes to the directory <c>root</c>.</param>
    /// <param name="instruction">A further line of its Dockerfile.</param>
    public static Task CreateAsync(
        string name, string programs, string directories, string searchPath = "/usr/sbin", string script = "", string? instruction = null)
    {
        string?[] instructions =
            [$"ENV PATH={searchPath}:/usr/sbin:/usr/bin", "ENTRYPOINT [\"/usr/bin/false\"]", "USER nobody", instruction];
        return ImportedImage.CreateAsync(
            name, $"{Copy}\n{script}", instructions.OfType<string>(), ("PROGRAMS", programs), ("DIRECTORIES", directories));
    }
}
