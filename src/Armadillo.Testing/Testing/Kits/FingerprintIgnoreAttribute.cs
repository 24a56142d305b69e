using System.ComponentModel;
using Armadillo.Testing.Identity;

namespace Armadillo.Testing.Kits;

/// <summary>
/// Marks a field that says nothing about what an object describes, such as a cache or a lock, so that <see cref="SpecEquality"/> leaves it
/// out. On a class, it marks all fields that the class itself declares.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
[AttributeUsage(AttributeTargets.Field | AttributeTargets.Class, Inherited = false)]
public sealed class FingerprintIgnoreAttribute : Attribute, IExcludesFields;
