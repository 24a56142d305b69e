using System.ComponentModel;

namespace Armadillo.Testing.Kits;

/// <summary>
/// Makes a list of strings a setting. It is written as an array in a file, or as items separated by semicolons. A later source replaces
/// the whole list.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ListSettingAttribute : Attribute;
