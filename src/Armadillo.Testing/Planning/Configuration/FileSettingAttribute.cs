using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>
/// Marks a property of a spec whose configured value can be the path of a file. A relative path starts at the file in which it stands. Properties whose names end with <c>File</c> or
/// <c>Directory</c> do not need it.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class FileSettingAttribute : Attribute;
